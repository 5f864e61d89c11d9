using System.Text.Json.Serialization;

namespace Keelson.Dashboard.Rows;

/// <summary>How an object is doing, and why.</summary>
/// <param name="Status">A word or two, in Kubernetes' terms.</param>
/// <param name="Why">A sentence; null if the status says it all.</param>
/// <param name="Since">When it began, if that is known.</param>
internal sealed record Verdict(Health Health, string Status, string? Why = null, DateTimeOffset? Since = null)
{
    /// <summary>If it is still busy then, that is a problem.</summary>
    [JsonIgnore]
    public DateTimeOffset? OverdueAt { get; init; }

    /// <summary>Messages can have megabytes.</summary>
    public static string? Shorten(string? message)
    {
        const int LengthMax = 600;
        return message is null or "" ? null
            : message.Length <= LengthMax ? message
            : $"{message.AsSpan(0, char.IsLowSurrogate(message[LengthMax]) ? LengthMax - 1 : LengthMax)}…";
    }
}
