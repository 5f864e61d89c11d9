namespace Keelson.Etcd;

/// <param name="IsDelete">
/// Whether the key was deleted. <paramref name="Current"/> then contains only the key and the revision.
/// </param>
/// <param name="Current">The key after the change.</param>
/// <param name="Previous">The key before the change, if it was requested, existed and is not compacted.</param>
public sealed record WatchEvent(bool IsDelete, StoredValue Current, StoredValue? Previous);
