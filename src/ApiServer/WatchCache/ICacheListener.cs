using Keelson.ApiServer.Registry.Resources;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Keeps objects in memory, at the watch cache's revision. It is notified of every change before watches and readers
/// that wait for the revision.
/// </summary>
internal interface ICacheListener
{
    /// <summary>Reads the state as of a revision; false if the store cannot answer now.</summary>
    ValueTask<bool> BeginAsync(Revision revision, CancellationToken cancellation);

    /// <summary>
    /// Applies the next change, of any served kind. One that had to wait for its decryption key comes after later
    /// changes of other objects (<see cref="LateObjects"/>).
    /// </summary>
    void Apply(ServedKind kind, StoreEvent storeEvent);

    /// <summary>Applies the next change of a key that is no object's. Its memory is valid during the call.</summary>
    void ApplyOther(string key, WatchEvent change)
    {
    }
}
