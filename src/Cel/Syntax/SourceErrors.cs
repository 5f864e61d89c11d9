using System.Text;

namespace Keelson.Cel.Syntax;

/// <summary>Mistakes in an expression, shown as cel-go shows them (common/error.go).</summary>
internal sealed class SourceErrors(string source)
{
    /// <summary>The offset of a mistake that has no position in the source.</summary>
    public const int NoOffset = -1;

    private const int ShownMax = 100;
    private const int LineBytesMax = 16384;

    private readonly List<(int Offset, string Message)> _errors = [];

    public int Count { get; private set; }

    public void Add(int offset, string message)
    {
        if (++Count <= ShownMax)
        {
            _errors.Add((offset, message));
        }
    }

    public IEnumerable<string> Each() =>
        _errors.OrderBy(static error => error.Offset).Select(error => Format(error.Offset, error.Message))
            .Concat(Count > ShownMax ? [$"{Count - ShownMax} more errors were truncated"] : []);

    private static char Mark(Rune above, char narrow, char wide) => above.IsAscii ? narrow : wide;

    private string Format(int offset, string message)
    {
        if (offset == NoOffset || source.Length == 0)
        {
            return $"ERROR: <input>:{(offset == NoOffset ? -1 : 1)}:0: {message}";
        }

        ReadOnlySpan<char> before = source.AsSpan(0, offset);
        int start = before.LastIndexOf('\n') + 1;
        string line = source[start..(source.IndexOf('\n', offset) is >= 0 and var end ? end : source.Length)];
        int column = CelString.CountCodePoints(before[start..]);
        string head = $"ERROR: <input>:{before.Count('\n') + 1}:{column + 1}: {message}";
        if (Encoding.UTF8.GetByteCount(line) > LineBytesMax)
        {
            return head;
        }

        Rune[] runes = [.. line.EnumerateRunes(), new Rune(' ')];
        string dots = string.Concat(runes.Take(column).Select(static rune => Mark(rune, '.', '\uff0e')));
        return $"{head}\n | {line.Replace('\t', ' ')}\n | {dots}{Mark(runes[column], '^', '\uff3e')}";
    }
}
