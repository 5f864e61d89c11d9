using System.Buffers;
using System.Diagnostics.CodeAnalysis;

namespace Keelson.Objects.Rules;

/// <summary>
/// A regular expression in RE2's syntax, as Go's regexp has it: over code points, leftmost match first, in time
/// proportional to the text times the pattern. Immutable.
/// </summary>
/// <remarks>
/// The runtime's Regex has another syntax, and matches halves of surrogate pairs.
/// </remarks>
internal sealed class Re2
{
    /// <summary>
    /// Returns the compiled program. If repetitions make it far larger than its pattern, it is rebuilt for each search.
    /// </summary>
    private readonly Func<Re2Step[]> _program;

    private Re2(string pattern, Re2Node root)
    {
        Pattern = pattern;
        _program = root.Size <= 16L * pattern.Length + 64 ? Keep(Re2Step.Compile(root)) : () => Re2Step.Compile(root);

        static Func<Re2Step[]> Keep(Re2Step[] program) => () => program;
    }

    public string Pattern { get; }

    /// <param name="pattern">In RE2's syntax.</param>
    /// <param name="expression">Null if there is an error.</param>
    /// <param name="error">In Go's words: "error parsing regexp: missing closing ): `(`".</param>
    public static bool TryParse(string pattern, [NotNullWhen(true)] out Re2? expression, out string error)
    {
        try
        {
            expression = new Re2(pattern, Re2Parser.Parse(pattern));
            error = "";
            return true;
        }
        catch (FormatException exception)
        {
            expression = null;
            error = exception.Message;
            return false;
        }
    }

    /// <summary>Whether any part of the text matches.</summary>
    public bool IsMatch(string text)
    {
        long steps = long.MaxValue;
        return IsMatch(text, ref steps);
    }

    /// <param name="text">Any text.</param>
    /// <param name="steps">The remaining budget; negative afterwards if the search was aborted.</param>
    public bool IsMatch(string text, ref long steps) => Search(text, 0, takesAny: true, ref steps) is not null;

    /// <summary>The first match that begins at or after an offset.</summary>
    public Range? Find(string text, int start, ref long steps) => Search(text, start, takesAny: false, ref steps);

    private Range? Search(string text, int start, bool takesAny, ref long steps)
    {
        Re2Step[] program = _program();
        int[] memory = ArrayPool<int>.Shared.Rent(Re2Search.MemoryPerStep * program.Length);
        steps -= program.Length;
        Range? found = new Re2Search(program, text, memory).Run(start, takesAny, ref steps);
        ArrayPool<int>.Shared.Return(memory);
        return found;
    }
}
