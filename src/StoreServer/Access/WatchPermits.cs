using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>
/// What the client of a watch stream may see. Each watch is judged when it is created, and all of them once more when
/// the users have changed: what is revoked is not sent any longer.
/// </summary>
internal sealed class WatchPermits(AccessGuard guard, RpcCall call)
{
    /// <summary>
    /// The stream ends with this when a watch of it is not permitted any more. Clients then open another one, on which
    /// each watch is judged by itself.
    /// </summary>
    public static readonly RpcStatus Revoked = EtcdErrors.AuthRevisionOld with { Code = StatusCode.Unavailable };

    private readonly Lock _lock = new();
    private readonly Dictionary<long, byte[]> _judged = [];
    private bool _hasUnjudged;
    private long _seen = guard.Changed;

    /// <summary>Whether the users are still those by whom the watches were judged.</summary>
    public bool IsCurrent => Volatile.Read(ref _seen) == guard.Changed;

    /// <summary>Judges a watch of these keys before it is created.</summary>
    public async ValueTask<WatchPermit> JudgeAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        if (!guard.Judges(call))
        {
            return new WatchPermit(RpcStatus.OK, null, 0);
        }

        var request = new ProtoBuffer();
        // etcd: the smallest key stands for none.
        request.Bytes(1, key.IsEmpty ? "\0"u8 : key.Span);
        request.Bytes(2, rangeEnd.Span);
        byte[] keys = request.Written.ToArray();
        request.Release();
        var judged = new JudgedCall(call);
        RpcStatus status = await guard.JudgeAsync(judged, AccessRules.WatchedKeys, keys);
        return new WatchPermit(status, keys, judged.Permit);
    }

    /// <summary>A permitted watch was created.</summary>
    public void Add(long watch, WatchPermit permit)
    {
        lock (_lock)
        {
            _hasUnjudged |= permit.Keys is null;
            if (permit.Keys is not null)
            {
                _judged[watch] = permit.Keys;
            }

            // If this watch and the others were checked against different versions of the users, check all again.
            _seen = permit.Permit == _seen ? _seen : 0;
        }
    }

    public void Remove(long watch)
    {
        lock (_lock)
        {
            _judged.Remove(watch);
        }
    }

    /// <summary>Judges all watches anew; false if one of them is not permitted any more.</summary>
    public async ValueTask<bool> RenewAsync()
    {
        byte[][] watched;
        bool hasUnjudged;
        lock (_lock)
        {
            // First, so that a watch that is added meanwhile is judged the next time.
            _seen = guard.Changed;
            watched = [.. _judged.Values];
            hasUnjudged = _hasUnjudged;
        }

        if (guard.Judges(call))
        {
            foreach (byte[] keys in watched)
            {
                RpcStatus status = await guard.JudgeAsync(new JudgedCall(call), AccessRules.WatchedKeys, keys);
                if (!status.IsOK)
                {
                    return false;
                }
            }

            if (hasUnjudged)
            {
                return false;
            }
        }

        return true;
    }
}
