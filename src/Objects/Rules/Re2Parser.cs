using System.Runtime.CompilerServices;

namespace Keelson.Objects.Rules;

/// <summary>Reads RE2's syntax. Refuses what Go refuses, in its words (regexp/syntax, parse.go).</summary>
internal sealed partial class Re2Parser
{
    private const int RepeatsMax = 1000;
    private const int DepthMax = 1000;

    /// <summary>Go allows 3 million steps, 128 MB for one pattern.</summary>
    private const int SizeMax = 200_000;

    private static readonly Re2Set Anything = new([], isNegated: true, ignoresCase: false);
    private static readonly Re2Set NoNewline = new([new Re2Set.Subset(['\n', '\n'])], true, false);

    private readonly string _text;
    private int _offset;
    private int _flagChanges;
    private ParseFlags _flags;

    private Re2Parser(string text) => _text = text;

    [Flags]
    private enum ParseFlags
    {
        None = 0,
        IgnoresCase = 1,
        Multiline = 2,
        DotAll = 4,
        NonGreedy = 8,
    }

    private ReadOnlySpan<char> Rest => _text.AsSpan(_offset);

    private bool IgnoresCase => _flags.HasFlag(ParseFlags.IgnoresCase);

    /// <exception cref="FormatException">The text is no regular expression.</exception>
    public static Re2Node Parse(string text)
    {
        var parser = new Re2Parser(text);
        Re2Node root = text.Length > SizeMax ? throw Error("expression too large", text) : parser.ReadAlternation(0);
        return parser.Rest.IsEmpty ? root : throw Error("unexpected )", text);
    }

    private static FormatException Error(string what, ReadOnlySpan<char> where) =>
        new($"error parsing regexp: {what}: `{where}`");

    private FormatException ErrorFrom(int start, string what) => Error(what, _text.AsSpan(start.._offset));

    private bool Take(string expected)
    {
        bool isThere = Rest.StartsWith(expected);
        _offset += isThere ? expected.Length : 0;
        return isThere;
    }

    private Re2Node ReadAlternation(int depth)
    {
        if (depth > DepthMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw Error("expression nests too deeply", _text);
        }

        List<Re2Node> choices = [];
        do
        {
            List<Re2Node> parts = [];
            while (Rest is not ([] or ['|' or ')', ..]))
            {
                ReadPart(parts, depth);
            }

            choices.Add(parts.Count == 1 ? parts[0] : new Re2Node.Sequence(parts));
        }
        while (Take("|"));

        Re2Node choice = choices.Count == 1 ? choices[0] : new Re2Node.Alternation(choices);
        return choice.Size <= SizeMax ? choice : throw Error("expression too large", _text);
    }

    private void ReadPart(List<Re2Node> parts, int depth)
    {
        int start = _offset;
        if (ReadCounts() is { } counts)
        {
            Repeat(parts, counts, start);
        }
        else if (Take("("))
        {
            ReadGroup(parts, depth);
        }
        else if (Take(@"\Q"))
        {
            while (!Rest.IsEmpty && !Take(@"\E"))
            {
                parts.Add(new Re2Node.Character(Re2Set.Of(ReadCodePoint(), IgnoresCase)));
            }
        }
        else
        {
            parts.Add(ReadAnchor() is { } anchor ? new Re2Node.Assertion(anchor) : new Re2Node.Character(ReadSet()));
        }
    }

    private void Repeat(List<Re2Node> parts, (int Least, int? Most) counts, int start)
    {
        if (counts.Least > RepeatsMax || counts.Most > RepeatsMax || counts.Least > counts.Most)
        {
            throw ErrorFrom(start, "invalid repeat count");
        }

        bool isGreedy = Take("?") == _flags.HasFlag(ParseFlags.NonGreedy);
        if (parts.Count == 0)
        {
            throw ErrorFrom(start, "missing argument to repetition operator");
        }

        parts[^1] = _flagChanges > DepthMax
            ? throw Error("expression nests too deeply", _text)
            : new Re2Node.Repetition(parts[^1], counts.Least, counts.Most, isGreedy);
        if (parts[^1].Repeats > RepeatsMax)
        {
            throw ErrorFrom(start, "invalid repeat count");
        }

        if (ReadCounts() is not null)
        {
            Take("?");
            throw ErrorFrom(start, "invalid nested repetition operator");
        }
    }

    /// <summary>A brace that does not begin a repetition count is a literal.</summary>
    private (int Least, int? Most)? ReadCounts()
    {
        int start = _offset;
        if (Take("*") || Take("+") || Take("?"))
        {
            return (_text[start] == '+' ? 1 : 0, _text[start] == '?' ? 1 : null);
        }

        if (Take("{") && ReadCount() is { } min)
        {
            int? max = Take(",") ? ReadCount() : min;
            if (Take("}"))
            {
                return (min, max);
            }
        }

        _offset = start;
        return null;
    }

    private int? ReadCount()
    {
        int length = Rest.IndexOfAnyExceptInRange('0', '9');
        if (length <= 0 || (length > 1 && Rest[0] == '0'))
        {
            return null;
        }

        int count = length > 8 ? int.MaxValue : int.Parse(Rest[..length], CultureInfo.InvariantCulture);
        _offset += length;
        return count;
    }

    private void ReadGroup(List<Re2Node> parts, int depth)
    {
        int start = _offset - 1;
        ParseFlags outside = _flags;
        if ((Rest.Length > 3 && Take("?P<")) || (Rest.Length > 2 && Take("?<")))
        {
            ReadName(start);
        }
        else if (Take("?") && !ReadFlags(start))
        {
            // The preceding item can now be repeated again, as in a*(?i)*, which makes the tree deeper.
            _flagChanges++;
            return;
        }

        parts.Add(ReadAlternation(depth + 1));
        _flags = Take(")") ? outside : throw Error("missing closing )", _text);
    }

    private void ReadName(int start)
    {
        int length = Rest.IndexOf('>');
        string name = length < 0 ? "" : Rest[..length].ToString();
        _offset = length < 0 ? _text.Length : _offset + length + 1;
        if (name.Length == 0 || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw ErrorFrom(start, "invalid named capture");
        }
    }

    /// <returns>Whether a group follows, as in (?i:a), and not the rest of the present one, as in (?i)a.</returns>
    private bool ReadFlags(int start)
    {
        bool clears = false;
        bool lacksFlag = false;
        while (!Rest.IsEmpty)
        {
            int letter = ReadCodePoint();
            int index = letter < 128 ? "imsU".IndexOf((char)letter, StringComparison.Ordinal) : -1;
            if (index >= 0)
            {
                _flags = clears ? _flags & ~(ParseFlags)(1 << index) : _flags | (ParseFlags)(1 << index);
                lacksFlag = false;
            }
            else if (letter == '-' && !clears)
            {
                clears = lacksFlag = true;
            }
            else if (letter is ':' or ')' && !lacksFlag)
            {
                return letter == ':';
            }
            else
            {
                break;
            }
        }

        throw ErrorFrom(start, "invalid or unsupported Perl syntax");
    }

    private Re2Anchor? ReadAnchor() =>
        Take("^") ? (_flags.HasFlag(ParseFlags.Multiline) ? Re2Anchor.LineStart : Re2Anchor.TextStart)
        : Take("$") ? (_flags.HasFlag(ParseFlags.Multiline) ? Re2Anchor.LineEnd : Re2Anchor.TextEnd)
        : Take(@"\A") ? Re2Anchor.TextStart
        : Take(@"\z") ? Re2Anchor.TextEnd
        : Take(@"\b") ? Re2Anchor.WordBoundary
        : Take(@"\B") ? Re2Anchor.NoWordBoundary
        : null;
}
