using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Host.Engine;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Access;

/// <summary>
/// The leases of a store, as of its published state. Remembers which of them one request's authorization checked.
/// </summary>
internal sealed class LeaseKeys(StoreEngine engine) : ILeaseKeys
{
    /// <summary>
    /// For a user with more ranges, only those that now contain keys of the lease are sent, since each request carries
    /// them.
    /// </summary>
    private const int RangesMax = 100;

    private readonly Dictionary<long, IReadOnlyCollection<byte[]>> _checked = [];

    public IEnumerable<long> Leases => engine.ListLeases().Select(static id => id.Value);

    public IReadOnlyCollection<byte[]> KeysOf(long lease)
    {
        List<byte[]> keys = [];
        // The reader still finds an expired lease until a batch removes it and its keys.
        engine.Readers.TryGetLease(new LeaseId(lease), keys, out _);
        _checked[lease] = keys;
        return keys;
    }

    /// <summary>
    /// The condition that these ranges still contain all keys of the leases: <see cref="LeaseConditions"/>.
    /// </summary>
    public ReadOnlyMemory<byte> ToConditions(KeyRanges writable)
    {
        if (_checked.Count == 0)
        {
            return default;
        }

        var conditions = new ProtoBuffer();
        foreach (long lease in _checked.Keys)
        {
            LeaseConditions.WriteLease(conditions, new LeaseId(lease));
        }

        foreach ((byte[] start, byte[]? end) in writable.All.Count <= RangesMax
            ? writable.All
            : writable.With(_checked.Values.SelectMany(static keys => keys)))
        {
            LeaseConditions.WriteRange(conditions, start, end);
        }

        byte[] encoded = conditions.Written.ToArray();
        conditions.Release();
        return encoded;
    }
}
