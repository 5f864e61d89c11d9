namespace Keelson.Client.History;

/// <summary>A page of the change log, newest change first (docs/kubernetes/history-reference.md).</summary>
internal sealed record ChangeList(IReadOnlyList<ChangeEntry> Items, string ResourceVersion)
{
    public const string Group = "history.keelson";
    public const string Version = "v1";
    public const string Resource = "changes";

    /// <summary>For the request of the next page; null on the last. A page with a token may be empty.</summary>
    public string? Continue { get; init; }

    /// <summary>Changes before this time may be missing.</summary>
    public DateTimeOffset CompleteSince { get; init; }

    /// <summary>What the reader should know about this cluster's change log; usually null.</summary>
    public string? Note { get; init; }

    /// <param name="space">Empty for all namespaces.</param>
    public static string PathOf(string space) => space.Length == 0
        ? $"/apis/{Group}/{Version}/{Resource}"
        : $"/apis/{Group}/{Version}/namespaces/{Uri.EscapeDataString(space)}/{Resource}";
}
