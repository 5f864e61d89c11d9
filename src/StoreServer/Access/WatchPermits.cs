using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.StoreServer.Access;

/// <summary>
/// Authorizes the watches of one stream. Each is checked when it is created, and all of them again when the users
/// change, so that nothing is sent after its permission was revoked.
/// </summary>
internal sealed class WatchPermits(AccessGuard guard, RpcCall call)
{
    /// <summary>
    /// The stream ends with this status when one of its watches loses its permission. Clients then open a new stream,
    /// on which each watch is authorized separately.
    /// </summary>
    public static readonly RpcStatus Revoked = EtcdErrors.AuthRevisionOld with { Code = StatusCode.Unavailable };

    private readonly Lock _lock = new();
    private readonly Dictionary<long, byte[]> _authorized = [];
    private bool _hasUnchecked;
    private long _seen = guard.Changed;

    /// <summary>Whether the users are unchanged since the watches were authorized.</summary>
    public bool IsCurrent => Volatile.Read(ref _seen) == guard.Changed;

    /// <summary>Authorizes a watch of these keys before it is created.</summary>
    public async ValueTask<WatchPermit> AuthorizeAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> rangeEnd)
    {
        if (!guard.NeedsAuthorization(call))
        {
            return new WatchPermit(RpcStatus.OK, null, 0);
        }

        var request = new ProtoBuffer();
        // As in etcd, an empty key means the smallest key.
        request.Bytes(1, key.IsEmpty ? "\0"u8 : key.Span);
        request.Bytes(2, rangeEnd.Span);
        byte[] keys = request.Written.ToArray();
        request.Release();
        var authorized = new AuthorizedCall(call);
        RpcStatus status = await guard.AuthorizeAsync(authorized, AccessRules.WatchedKeys, keys);
        return new WatchPermit(status, keys, authorized.Permit);
    }

    /// <summary>A permitted watch was created.</summary>
    public void Add(long watch, WatchPermit permit)
    {
        lock (_lock)
        {
            _hasUnchecked |= permit.Keys is null;
            if (permit.Keys is not null)
            {
                _authorized[watch] = permit.Keys;
            }

            // If this watch and the others were checked against different versions of the users, check all again.
            if (permit.Permit != _seen)
            {
                _seen = 0;
            }
        }
    }

    public void Remove(long watch)
    {
        lock (_lock)
        {
            _authorized.Remove(watch);
        }
    }

    /// <summary>Authorizes all watches again; false if one of them is no longer permitted.</summary>
    public async ValueTask<bool> RenewAsync()
    {
        byte[][] watched;
        bool hasUnchecked;
        lock (_lock)
        {
            // Set first, so that a watch that is added meanwhile is checked the next time.
            _seen = guard.Changed;
            watched = [.. _authorized.Values];
            hasUnchecked = _hasUnchecked;
        }

        if (guard.NeedsAuthorization(call))
        {
            // The caller may be on the hub's thread, which all streams share.
            await Task.Yield();
            foreach (byte[] keys in watched)
            {
                RpcStatus status = await guard.AuthorizeAsync(new AuthorizedCall(call), AccessRules.WatchedKeys, keys);
                if (!status.IsOK)
                {
                    return false;
                }
            }

            if (hasUnchecked)
            {
                return false;
            }
        }

        return true;
    }
}
