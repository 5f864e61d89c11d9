using Keelson.EtcdServer.KeysV2.Nodes;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>The tree as this member's published state has it.</summary>
internal sealed class V2Store(ServedStore store, TimeProvider time)
{
    private const long NanosecondsPerTick = 100;

    private V2Time Now => new(
        store.Engine.ClusterMilliseconds,
        (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * NanosecondsPerTick);

    /// <summary>Reads one consistent state; the result must not read from it lazily.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public T Read<T>(Func<ISettings, V2Tree, T> read)
    {
        V2Time now = Now;
        return store.Engine.Readers.ReadSettings(settings => read(settings, new V2Tree(settings, now)));
    }

    /// <summary>Computes changes from one state.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public WritePlan Plan(Func<ISettings, V2Time, WritePlan> plan)
    {
        V2Time now = Now;
        return store.Engine.Readers.ReadSettings(settings => plan(settings, now));
    }

    /// <summary>How long until a node expires; null when none ever does.</summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public TimeSpan? FindNextExpiry() =>
        store.Engine.Readers.ReadSettings(V2Expiry.FindFirst) is { } deadline
            ? TimeSpan.FromMilliseconds(deadline - Now.ClusterMilliseconds)
            : null;
}
