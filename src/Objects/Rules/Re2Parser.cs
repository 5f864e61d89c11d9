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
    private static readonly Re2Set NoNewline = new([new Re2Set.Part(['\n', '\n'])], true, false);

    private readonly string _text;
    private int _offset;
    private int _modeChanges;
    private Modes _modes;

    private Re2Parser(string text) => _text = text;

    [Flags]
    private enum Modes
    {
        None = 0,
        IgnoresCase = 1,
        ManyLines = 2,
        DotTakesNewline = 4,
        Reluctant = 8,
    }

    private ReadOnlySpan<char> Rest => _text.AsSpan(_offset);

    private bool IgnoresCase => _modes.HasFlag(Modes.IgnoresCase);

    /// <exception cref="FormatException">The text is no regular expression.</exception>
    public static Re2Node Parse(string text)
    {
        var parser = new Re2Parser(text);
        Re2Node root = text.Length > SizeMax ? throw Fault("expression too large", text) : parser.ReadChoice(0);
        return parser.Rest.IsEmpty ? root : throw Fault("unexpected )", text);
    }

    private static FormatException Fault(string what, ReadOnlySpan<char> where) =>
        new($"error parsing regexp: {what}: `{where}`");

    private FormatException FaultFrom(int start, string what) => Fault(what, _text.AsSpan(start.._offset));

    private bool Take(string expected)
    {
        bool isThere = Rest.StartsWith(expected);
        _offset += isThere ? expected.Length : 0;
        return isThere;
    }

    private Re2Node ReadChoice(int depth)
    {
        if (depth > DepthMax || !RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            throw Fault("expression nests too deeply", _text);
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

        Re2Node choice = choices.Count == 1 ? choices[0] : new Re2Node.Choice(choices);
        return choice.Size <= SizeMax ? choice : throw Fault("expression too large", _text);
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
            parts.Add(ReadPlace() is { } place ? new Re2Node.Assertion(place) : new Re2Node.Character(ReadSet()));
        }
    }

    private void Repeat(List<Re2Node> parts, (int Least, int? Most) counts, int start)
    {
        if (counts.Least > RepeatsMax || counts.Most > RepeatsMax || counts.Least > counts.Most)
        {
            throw FaultFrom(start, "invalid repeat count");
        }

        bool isGreedy = Take("?") == _modes.HasFlag(Modes.Reluctant);
        if (parts.Count == 0)
        {
            throw FaultFrom(start, "missing argument to repetition operator");
        }

        parts[^1] = _modeChanges > DepthMax
            ? throw Fault("expression nests too deeply", _text)
            : new Re2Node.Repetition(parts[^1], counts.Least, counts.Most, isGreedy);
        if (parts[^1].Repeats > RepeatsMax)
        {
            throw FaultFrom(start, "invalid repeat count");
        }

        if (ReadCounts() is not null)
        {
            Take("?");
            throw FaultFrom(start, "invalid nested repetition operator");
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

        if (Take("{") && ReadCount() is { } least)
        {
            int? most = Take(",") ? ReadCount() : least;
            if (Take("}"))
            {
                return (least, most);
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
        Modes outside = _modes;
        if ((Rest.Length > 3 && Take("?P<")) || (Rest.Length > 2 && Take("?<")))
        {
            ReadName(start);
        }
        else if (Take("?") && !ReadModes(start))
        {
            // The preceding item can now be repeated again, as in a*(?i)*, which makes the tree deeper.
            _modeChanges++;
            return;
        }

        parts.Add(ReadChoice(depth + 1));
        _modes = Take(")") ? outside : throw Fault("missing closing )", _text);
    }

    private void ReadName(int start)
    {
        int length = Rest.IndexOf('>');
        string name = length < 0 ? "" : Rest[..length].ToString();
        _offset = length < 0 ? _text.Length : _offset + length + 1;
        if (name.Length == 0 || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '_'))
        {
            throw FaultFrom(start, "invalid named capture");
        }
    }

    /// <returns>Whether a group follows, as in (?i:a), and not the rest of the present one, as in (?i)a.</returns>
    private bool ReadModes(int start)
    {
        bool clears = false;
        bool lacksMode = false;
        while (!Rest.IsEmpty)
        {
            int letter = ReadCodePoint();
            int index = letter < 128 ? "imsU".IndexOf((char)letter, StringComparison.Ordinal) : -1;
            if (index >= 0)
            {
                _modes = clears ? _modes & ~(Modes)(1 << index) : _modes | (Modes)(1 << index);
                lacksMode = false;
            }
            else if (letter == '-' && !clears)
            {
                clears = lacksMode = true;
            }
            else if (letter is ':' or ')' && !lacksMode)
            {
                return letter == ':';
            }
            else
            {
                break;
            }
        }

        throw FaultFrom(start, "invalid or unsupported Perl syntax");
    }

    private Re2Place? ReadPlace() =>
        Take("^") ? (_modes.HasFlag(Modes.ManyLines) ? Re2Place.LineStart : Re2Place.TextStart)
        : Take("$") ? (_modes.HasFlag(Modes.ManyLines) ? Re2Place.LineEnd : Re2Place.TextEnd)
        : Take(@"\A") ? Re2Place.TextStart
        : Take(@"\z") ? Re2Place.TextEnd
        : Take(@"\b") ? Re2Place.WordEdge
        : Take(@"\B") ? Re2Place.NoWordEdge
        : null;
}
