using System.Text;

namespace Keelson.Objects.Rules;

/// <summary>Characters, escapes and classes.</summary>
internal sealed partial class Re2Parser
{
    private const string WrongRange = "invalid character class range";

    /// <summary>Go looks for the end of a name without limit, which is quadratic.</summary>
    private const int PosixNameLengthMax = 256;

    private Re2Set ReadSet() =>
        Take(".") ? (_flags.HasFlag(ParseFlags.DotAll) ? Anything : NoNewline)
        : Take("[") ? ReadClass()
        : ReadNamedClass() is { } part ? new Re2Set([part], false, IgnoresCase)
        : Re2Set.Of(ReadCharacter(), IgnoresCase);

    private Re2Set ReadClass()
    {
        int start = _offset - 1;
        bool isNegated = Take("^");
        Dictionary<string, Re2Set.Subset> named = [];
        List<(int First, int Last)> ranges = [];
        do
        {
            int from = _offset;
            if (Rest.IsEmpty)
            {
                throw ErrorFrom(start, "missing closing ]");
            }

            if ((ReadPosixClass() ?? ReadNamedClass()) is { } part)
            {
                named[_text[from.._offset]] = part;
                continue;
            }

            int first = ReadCharacter();
            int last = Rest is ['-', not ']', ..] && Take("-") ? ReadCharacter() : first;
            ranges.Add(first <= last ? (first, last) : throw ErrorFrom(from, WrongRange));
        }
        while (!Take("]"));

        return new Re2Set([Re2Set.Subset.Of(ranges), .. named.Values], isNegated, IgnoresCase);
    }

    private Re2Set.Subset? ReadPosixClass()
    {
        int length = Rest is ['[', ':', _, ..] ? Rest[2..Math.Min(Rest.Length, PosixNameLengthMax)].IndexOf(":]") : -1;
        if (length < 0)
        {
            return null;
        }

        int start = _offset;
        string name = _text.Substring(start + 2, length);
        _offset += length + 4;
        bool isNegated = name.StartsWith('^');
        return Re2Classes.OfPosix(isNegated ? name[1..] : name, isNegated) ?? throw ErrorFrom(start, WrongRange);
    }

    private Re2Set.Subset? ReadNamedClass()
    {
        int start = _offset;
        if (Rest is ['\\', var letter, ..] && Re2Classes.OfPerl(letter) is { } part)
        {
            _offset += 2;
            return part;
        }

        if (!Take(@"\p") && !Take(@"\P"))
        {
            return null;
        }

        string name = "";
        if (Take("{"))
        {
            int length = Rest.IndexOf('}');
            name = length < 0 ? "" : Rest[..length].ToString();
            _offset = length < 0 ? _text.Length : _offset + length + 1;
        }
        else if (!Rest.IsEmpty)
        {
            name = char.ConvertFromUtf32(ReadCodePoint());
        }

        bool hasCaret = name.StartsWith('^');
        return Re2Classes.OfUnicode(hasCaret ? name[1..] : name, hasCaret != (_text[start + 1] == 'P'))
            ?? throw ErrorFrom(start, WrongRange);
    }

    private int ReadCharacter()
    {
        int start = _offset;
        if (!Take(@"\"))
        {
            return ReadCodePoint();
        }

        int letter = Rest.IsEmpty ? throw Error("trailing backslash at end of expression", "") : ReadCodePoint();
        int? value = letter switch
        {
            '0' => ReadOctal(0),

            // A single digit would be a backreference.
            >= '1' and <= '7' when Rest is [>= '0' and <= '7', ..] => ReadOctal(letter - '0'),
            'x' => ReadHexadecimal(),
            'a' => '\a',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\v',
            < 128 when !char.IsAsciiLetterOrDigit((char)letter) => letter,
            _ => null,
        };
        return value ?? throw ErrorFrom(start, "invalid escape sequence");
    }

    private int ReadOctal(int value)
    {
        for (int count = 1; count < 3 && Rest is [>= '0' and <= '7', ..]; count++)
        {
            value = value * 8 + _text[_offset++] - '0';
        }

        return value;
    }

    private int? ReadHexadecimal()
    {
        if (!Take("{"))
        {
            int? high = ReadDigit();
            return high * 16 + ReadDigit();
        }

        int? value = ReadDigit();
        while (value <= 0x10ffff && !Take("}"))
        {
            value = value * 16 + ReadDigit();
        }

        return value <= 0x10ffff ? value : null;
    }

    private int? ReadDigit() => (Rest.IsEmpty ? 0 : ReadCodePoint()) switch
    {
        >= '0' and <= '9' and var digit => digit - '0',
        (>= 'a' and <= 'f' or >= 'A' and <= 'F') and var letter => (letter | 0x20) - 'a' + 10,
        _ => null,
    };

    private int ReadCodePoint()
    {
        Rune.DecodeFromUtf16(Rest, out Rune rune, out int width);
        _offset += width;
        return rune.Value;
    }
}
