namespace Keelson.StoreServer.Membership;

/// <summary>How a <see cref="Generation"/> began. The values are in files and on the wire.</summary>
internal enum GenerationKind
{
    /// <summary>The cluster began under etcd, or under a release without generations.</summary>
    Inherited = 0,
    Founded = 1,

    /// <summary>The cluster began with data: that of a backup, or of a standalone store.</summary>
    Restored = 2,
    Forced = 3,
}
