using System.Text.Json;
using Keelson.Base.Codec;

namespace Keelson.Hosting.Scheduling;

/// <summary>Errors about the fields of a scheduler's configuration.</summary>
internal static class Settings
{
    /// <exception cref="FormatException">The condition does not hold.</exception>
    public static void Require(bool condition, string field, string expected)
    {
        if (!condition)
        {
            throw new FormatException($"{field}: expected {expected}");
        }
    }

    public static TimeSpan DurationOf(string text, string field)
    {
        Require(
            GoDuration.TryParse(text, out TimeSpan duration) && duration >= TimeSpan.Zero && duration.TotalDays < 24,
            field,
            $"a duration such as 30s, found \"{text}\"");
        return duration;
    }

    /// <summary>The deserializer's own messages name .NET types.</summary>
    public static string Describe(Exception exception) => exception is not JsonException json ? exception.Message
        : $"{json.Path?.TrimStart('$', '.')}: " + (
            json.Message.Contains("could not be mapped", StringComparison.Ordinal) ? "unknown field"
            : json.Message.Split("missing required properties including: ") is [_, var names]
                ? $"missing {names.TrimEnd('.')}"
            : "the value has the wrong type");
}
