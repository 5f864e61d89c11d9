namespace Keelson.ApiServer.Registry.Resources;

/// <summary>The result of a write.</summary>
/// <param name="Stored">The stored object; after a deletion, its last state.</param>
/// <param name="Value">The stored object, decoded.</param>
internal sealed record WriteResult(StoredObject Stored, KubernetesObject Value)
{
    /// <summary>The object did not exist before.</summary>
    public bool Created { get; init; }

    /// <summary>The object is gone. A deleted object with finalizers still exists.</summary>
    public bool Deleted { get; init; }
}
