namespace Keelson.Etcd;

/// <summary>
/// The space of a store in the same process that accepts all of the process's writes. Only the caller knows which of
/// them a full store still needs: deleting a Kubernetes object takes several puts.
/// </summary>
public interface IStoreSpace
{
    /// <summary>Whether this member has fallen behind the others because its disk has no room for the log.</summary>
    bool IsStalled { get; }

    /// <summary>Whether this member serves nothing, because its disk does not respond or is being repaired.</summary>
    bool HasDiskOutage => false;

    /// <summary>Is cancelled soon after <see cref="HasDiskOutage"/> is next true.</summary>
    CancellationToken NextDiskOutage => CancellationToken.None;

    /// <summary>For data that gives way before the store is full. By default there is no limit.</summary>
    StoreRoom Room => new(0, 0, long.MaxValue);

    /// <summary>Returns the level. If the store is full and compaction may help, it is compacted first.</summary>
    ValueTask<SpaceLevel> MakeRoomAsync(CancellationToken cancellationToken);
}
