using Keelson.Client.History;

namespace Keelson.Tools.Changes;

/// <summary>What <c>keelson history</c> was asked for.</summary>
/// <param name="Resource">Any name of a kind; empty for all.</param>
/// <param name="Name">Empty for all objects.</param>
internal sealed record ChangeLogRequest(string Resource, string Name)
{
    /// <summary>Empty for all.</summary>
    public string Namespace { get; init; } = "";

    public DateTimeOffset? Since { get; init; }

    public DateTimeOffset? Until { get; init; }

    public DateTimeOffset? At { get; init; }

    public bool HasControllers { get; init; }

    /// <summary>Writes the command that undoes a deletion in the same cluster.</summary>
    public UndoCommand Undo { get; init; } = new([], null);

    /// <summary>0 for no limit.</summary>
    public int Limit { get; init; }

    /// <summary>Empty for the default.</summary>
    public string Format { get; init; } = "";

    /// <param name="token">Null for the first page.</param>
    /// <param name="count">How many changes the earlier pages had.</param>
    public string PathOf(string? token, int count)
    {
        static string? Text(DateTimeOffset? time) => time is null ? null : PastTime.Format(time.Value);
        (string Name, string? Value)[] query =
        [
            ("resource", Resource), ("name", Name), ("since", Text(Since)), ("until", Text(Until)), ("at", Text(At)),
            ("controllers", HasControllers ? "true" : null), ("continue", token),
            ("limit", At is null && Limit > 0 ? $"{Limit - count}" : null),
            // With a header in its place, errors would be YAML too.
            ("format", At is not null && Format != "json" ? "yaml" : null),
        ];
        IEnumerable<string> given = query.Where(static pair => !string.IsNullOrEmpty(pair.Value))
            .Select(static pair => $"{pair.Name}={Uri.EscapeDataString(pair.Value!)}");
        return $"{ChangeList.PathOf(Namespace)}?{string.Join('&', given)}";
    }
}
