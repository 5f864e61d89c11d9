using System.Text;
using Keelson.Cel.Costs;
using static Keelson.Cel.Functions.Overload;
using K = Keelson.Cel.Costs.KubernetesCosts;
using T = Keelson.Cel.Types.CelType;

namespace Keelson.Cel.Functions;

/// <summary>CEL's functions of strings, and its extension for them in version 2 (cel-go, ext/strings.go).</summary>
internal static class StringFunctions
{
    private const StringComparison Ordinal = StringComparison.Ordinal;

    public static IEnumerable<Overload> All() =>
    [
        Test("contains", static (text, part, tracker) => Search(text, part, 0, tracker) >= 0, CallCosts.Contains),
        Test("startsWith", static (text, part, _) => text.StartsWith(part, Ordinal), CallCosts.Affix),
        Test("endsWith", static (text, part, _) => text.EndsWith(part, Ordinal), CallCosts.Affix),
        Member("charAt", [T.String, T.Int, T.String], CharAt),
        Member("indexOf", [T.String, T.String, T.Int], IndexOf, K.Traversal),
        Member("indexOf", [T.String, T.String, T.Int, T.Int], IndexOf, K.Traversal),
        Member("lastIndexOf", [T.String, T.String, T.Int], LastIndexOf, K.Traversal),
        Member("lastIndexOf", [T.String, T.String, T.Int, T.Int], LastIndexOf, K.Traversal),
        Member("lowerAscii", [T.String, T.String], static x => ChangeCase(x.Text(0), 'A', 'Z'), K.Rewrite),
        Member("upperAscii", [T.String, T.String], static x => ChangeCase(x.Text(0), 'a', 'z'), K.Rewrite),
        Member("replace", [T.String, T.String, T.String, T.String], Replace, K.Replace),
        Member("replace", [T.String, T.String, T.String, T.Int, T.String], Replace, K.Replace),
        Member("split", [T.String, T.String, Library.Texts], Split, K.Split),
        Member("split", [T.String, T.String, T.Int, Library.Texts], Split, K.Split),
        Member("substring", [T.String, T.Int, T.String], Substring, K.Rewrite),
        Member("substring", [T.String, T.Int, T.Int, T.String], Substring, K.Rewrite),
        Member("trim", [T.String, T.String], static x => new CelString(x.Text(0).Trim()), K.Rewrite),
        Member("format", [T.String, T.AnyList, T.String], StringFormat.Run, CallCosts.Format),
        Global("strings.quote", [T.String, T.String], Quote, CallCosts.Quote),
        Member("join", [Library.Texts, T.String], Join, K.Join),
        Member("join", [Library.Texts, T.String, T.String], Join, K.Join),
    ];

    private static Overload Test(string function, Func<string, string, CostTracker, bool> holds, CallCost cost)
    {
        return Member(function, [T.String, T.String, T.Bool], Run, cost) with { TakesAnything = true };

        CelValue Run(Operands x) => x.Values is [CelString text, CelString]
            ? CelBool.Of(holds(text.Value, x.Text(1), x.Tracker))
            : CelError.NoOverload;
    }

    /// <summary>In the worst case a search compares the whole substring at each position.</summary>
    private static int Search(string text, string part, int start, CostTracker tracker)
    {
        int found = -1;
        for (int offset = start; found < 0 && offset <= text.Length - part.Length; offset += 256)
        {
            int length = Math.Min(text.Length - offset, part.Length + 255);
            found = text.IndexOf(part, offset, length, Ordinal);
            tracker.Read(((found < 0 ? length - part.Length : found - offset) + 1L) * (1 + part.Length / 16));
        }

        return found;
    }

    private static CelError OutOfRange(long index) => new($"index out of range: {index}");

    private static CelString Cut(CelString text, long start, long end) =>
        new(text.Value[text.OffsetOf(start)..text.OffsetOf(end)]);

    private static CelInt PositionOf(string text, int offset) =>
        new(offset < 0 ? -1 : CelString.CountCodePoints(text.AsSpan(0, offset)));

    private static CelValue CharAt(Operands x)
    {
        (CelString text, long index) = (x.As<CelString>(0), x.Int(1));
        x.Tracker.Work(text.Size == text.Value.Length ? 0 : text.Size / 2);
        return index < 0 || index > text.Size ? OutOfRange(index) : Cut(text, index, Math.Min(index + 1, text.Size));
    }

    private static CelValue Substring(Operands x)
    {
        (CelString text, long start) = (x.As<CelString>(0), x.Int(1));
        long end = x.Count == 3 ? x.Int(2) : text.Size;
        return x.Count == 3 && start > end ? new CelError($"invalid substring range. start: {start}, end: {end}")
            : start < 0 || start > text.Size ? OutOfRange(start)
            : end > text.Size ? OutOfRange(end)
            : Cut(text, start, end);
    }

    private static CelValue IndexOf(Operands x)
    {
        (CelString text, string part, long start) = (x.As<CelString>(0), x.Text(1), x.Count == 3 ? x.Int(2) : 0);
        return part.Length == 0 ? new CelInt(start)
            : start < 0 ? OutOfRange(start)
            : PositionOf(
                text.Value, start >= text.Size ? -1 : Search(text.Value, part, text.OffsetOf(start), x.Tracker));
    }

    private static CelValue LastIndexOf(Operands x)
    {
        (CelString text, string part) = (x.As<CelString>(0), x.Text(1));
        long last = x.Count == 3 ? x.Int(2) : part.Length == 0 ? text.Size : Math.Max(text.Size - 1, 0);
        if (part.Length == 0 || last < 0 || last >= text.Size)
        {
            return part.Length == 0 ? new CelInt(last) : last < 0 ? OutOfRange(last) : new CelInt(-1);
        }

        x.Tracker.Read(text.Size * (1 + part.Length / 16));
        int end = Math.Min(text.OffsetOf(last) + part.Length, text.Value.Length);
        return PositionOf(text.Value, text.Value.AsSpan(0, end).LastIndexOf(part));
    }

    private static CelString ChangeCase(string text, char first, char last) =>
        new(string.Concat(text.Select(letter => letter >= first && letter <= last ? (char)(letter ^ 0x20) : letter)));

    /// <summary>
    /// The positions of a separator, up to the limit; an empty one matches before and after each code point.
    /// </summary>
    private static IEnumerable<int> OffsetsOf(string text, string separator, long limit, CostTracker tracker)
    {
        int offset = 0;
        for (long count = 0; count != limit && (offset = Search(text, separator, offset, tracker)) >= 0; count++)
        {
            yield return offset;
            offset += separator.Length > 0
                ? separator.Length
                : offset < text.Length && char.IsHighSurrogate(text[offset]) ? 2 : 1;
        }
    }

    private static CelString Replace(Operands x)
    {
        (string text, string old, string next) = (x.Text(0), x.Text(1), x.Text(2));
        var result = new StringBuilder();
        int done = 0;
        foreach (int match in OffsetsOf(text, old, x.Count == 4 ? x.Int(3) : -1, x.Tracker))
        {
            x.Tracker.AllocateText(2L * next.Length);
            result.Append(text, done, match - done).Append(next);
            done = match + old.Length;
        }

        return new CelString(result.Append(text, done, text.Length - done).ToString());
    }

    private static CelList.Built Split(Operands x)
    {
        (string text, string separator, long limit) = (x.Text(0), x.Text(1), x.Count == 3 ? x.Int(2) : -1);
        List<CelValue> parts = [];
        if (limit == 0 || text.Length + separator.Length == 0)
        {
            return new CelList.Built(parts);
        }

        int done = 0;
        foreach (int match in OffsetsOf(text, separator, -1, x.Tracker))
        {
            if (parts.Count + 1 == limit || match == text.Length)
            {
                break;
            }

            if (match + separator.Length > 0)
            {
                x.Tracker.AllocateValues(1);
                parts.Add(new CelString(text[done..match]));
                done = match + separator.Length;
            }
        }

        parts.Add(new CelString(text[done..]));
        return new CelList.Built(parts);
    }

    private static CelValue Join(Operands x) =>
        x.List(0).Items.FirstOrDefault(static item => item is not CelString) is { } other
        ? new CelError($"join: invalid input: {other}")
        : new CelString(string.Join(x.Count == 2 ? x.Text(1) : "", x.List(0).Items));

    private static CelString Quote(Operands x)
    {
        x.Tracker.AllocateText(2 * x[0].Size);
        var quoted = new StringBuilder("\"");
        foreach (char letter in x.Text(0))
        {
            int escape = "\a\b\f\n\r\t\v\"\\".IndexOf(letter, Ordinal);
            if (escape < 0)
            {
                quoted.Append(letter);
            }
            else
            {
                quoted.Append('\\').Append("abfnrtv\"\\"[escape]);
            }
        }

        return new CelString(quoted.Append('"').ToString());
    }
}
