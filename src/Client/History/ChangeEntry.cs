namespace Keelson.Client.History;

/// <summary>One change of an object.</summary>
/// <param name="Revision">The resourceVersion that the change gave the object.</param>
/// <param name="Action">"created", "updated", "deleting" or "deleted".</param>
/// <param name="Resource">The plural and the group: "deployments.apps".</param>
/// <param name="Namespace">Empty for a cluster-scoped object.</param>
internal sealed record ChangeEntry(
    DateTimeOffset Time, long Revision, string Action, string Resource, string Namespace, string Name)
{
    public required string Kind { get; init; }

    /// <summary>The authenticated user, or the one who was impersonated.</summary>
    public required string User { get; init; }

    /// <summary>The field manager, which the client chooses; may be empty.</summary>
    public required string Manager { get; init; }

    /// <summary>The request's subresource, such as "scale"; may be empty.</summary>
    public required string Subresource { get; init; }

    /// <summary>The user is one of the cluster's own components.</summary>
    public required bool IsController { get; init; }

    /// <summary>The first fields that an update changed.</summary>
    public IReadOnlyList<ChangedField> Fields { get; init; } = [];

    /// <summary>
    /// The diff of the object as YAML. Lines begin with '+', '-', a space, or "@@" and the path of the next lines.
    /// </summary>
    public IReadOnlyList<string> Diff { get; init; } = [];

    /// <summary>For a deletion that can be undone, the time for <c>keelson history --at</c>; else null.</summary>
    public string? RestoreAt { get; init; }

    /// <summary>Why there is no diff; null if there is one.</summary>
    public string? Omitted { get; init; }
}
