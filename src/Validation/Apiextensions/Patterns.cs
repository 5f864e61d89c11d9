using System.Collections.Concurrent;

namespace Keelson.Validation.Apiextensions;

/// <summary>The regular expressions of schemas, compiled on first use.</summary>
internal static class Patterns
{
    /// <summary>Limit of the total length of cached patterns; real ones have a few dozen characters.</summary>
    private const int LengthMax = 256 * 1024;

    private static readonly ConcurrentDictionary<string, Re2?> Known = new();
    private static int _length;

    /// <summary>Null for a valid pattern.</summary>
    public static string? Validate(string pattern) => Re2.TryParse(pattern, out _, out string error) ? null : error;

    /// <param name="pattern">A pattern that is not valid matches nothing.</param>
    /// <param name="text">Matches if any part of it does.</param>
    /// <param name="steps">The remaining budget; negative afterwards if the search was aborted.</param>
    public static bool IsMatch(string pattern, string text, ref long steps)
    {
        if (!Known.TryGetValue(pattern, out Re2? expression))
        {
            if (Interlocked.Add(ref _length, pattern.Length) > LengthMax)
            {
                Known.Clear();
                _length = pattern.Length;
            }

            expression = Known[pattern] = Re2.TryParse(pattern, out Re2? parsed, out _) ? parsed : null;
        }

        return steps >= 0 && expression?.IsMatch(text, ref steps) == true;
    }
}
