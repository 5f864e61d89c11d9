using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.KeysV2.Nodes;
using Keelson.StoreServer.Serving;

namespace Keelson.StoreServer.KeysV2;

/// <summary>The tree as this member's published state has it.</summary>
internal sealed class KeysStore(ServedStore store, TimeProvider time)
{
    private const long NanosecondsPerTick = 100;

    private KeysTime Now => new(
        store.Engine.ClusterMilliseconds,
        (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * NanosecondsPerTick);

    /// <summary>Reads one consistent state; the result must not read from it lazily.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public T Read<T>(Func<ISettings, NodeTree, T> read)
    {
        KeysTime now = Now;
        return store.Engine.Readers.ReadSettings(settings => read(settings, new NodeTree(settings, now)));
    }

    /// <summary>Computes changes from one state.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public WritePlan Plan(Func<ISettings, KeysTime, WritePlan> plan)
    {
        KeysTime now = Now;
        return store.Engine.Readers.ReadSettings(settings => plan(settings, now));
    }

    /// <summary>How long until a node expires; null when none ever does.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public TimeSpan? FindNextExpiry() =>
        store.Engine.Readers.ReadSettings(NodeExpiry.FindFirst) is { } deadline
            ? TimeSpan.FromMilliseconds(deadline - Now.ClusterMilliseconds)
            : null;
}
