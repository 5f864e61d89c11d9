using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Requests;

namespace Keelson.StoreServer.Access;

/// <summary>
/// The permissions that key and lease requests need (etcd 3.5, etcdserver/apply/apply_auth.go). An invalid request is
/// left to its handler, which refuses it.
/// </summary>
internal static class KeyRules
{
    public static RpcStatus Range(AccessChecker access, ReadOnlySpan<byte> message) =>
        RequestValidator.CheckRange(message) == StoreError.None
            ? access.AllowRead(RangeRequest.Parse(message).Interval)
            : RpcStatus.OK;

    public static RpcStatus Put(AccessChecker access, ReadOnlySpan<byte> message)
    {
        if (RequestValidator.CheckPut(message) != StoreError.None)
        {
            return RpcStatus.OK;
        }

        var put = PutRequest.Parse(message);
        var key = new KeyInterval(put.Key, default);
        RpcStatus status = access.AllowWrite(key);
        if (status.IsOK && put.Lease != 0)
        {
            status = access.AllowLease(put.Lease, writes: true);
        }

        return status.IsOK && put.PreviousKeyValue ? access.AllowRead(key) : status;
    }

    public static RpcStatus DeleteRange(AccessChecker access, ReadOnlySpan<byte> message)
    {
        if (RequestValidator.CheckDeleteRange(message) != StoreError.None)
        {
            return RpcStatus.OK;
        }

        var deletion = DeleteRangeRequest.Parse(message);
        RpcStatus status = access.AllowWrite(deletion.Interval);
        return status.IsOK && deletion.PreviousKeyValues ? access.AllowRead(deletion.Interval) : status;
    }

    /// <summary>All compares and both branches, those of nested transactions too.</summary>
    public static RpcStatus Txn(AccessChecker access, ReadOnlySpan<byte> message) =>
        TxnShape.IsWellFormed(message) ? Txn(access, new TxnRequest(message)) : RpcStatus.OK;

    public static RpcStatus LeaseRevoke(AccessChecker access, ReadOnlySpan<byte> message) =>
        Lease(access, message, writes: true);

    /// <summary>Needs a permission only if the request asks for the lease's keys.</summary>
    public static RpcStatus LeaseTimeToLive(AccessChecker access, ReadOnlySpan<byte> message)
    {
        const int KeysField = 2;
        bool showsKeys = false;
        var reader = new Base.Codec.ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == KeysField)
            {
                showsKeys = reader.ReadBool();
            }
            else
            {
                reader.Skip();
            }
        }

        return showsKeys ? Lease(access, message, writes: false) : access.AllowUsers();
    }

    public static RpcStatus LeaseLeases(AccessChecker access, ReadOnlySpan<byte> message)
    {
        RpcStatus status = access.AllowUsers();
        foreach (long lease in access.Leases.Leases)
        {
            if (status.IsOK)
            {
                status = access.AllowLease(lease, writes: false);
            }
        }

        return status;
    }

    /// <summary>Everybody may see alarms, but not change them.</summary>
    public static RpcStatus Alarm(AccessChecker access, ReadOnlySpan<byte> message) =>
        AlarmRequest.TryParse(message, out AlarmRequest alarm) && alarm.Action == AlarmAction.Get
            ? access.AllowUsers()
            : access.AllowRoot();

    private static RpcStatus Lease(AccessChecker access, ReadOnlySpan<byte> message, bool writes)
    {
        RpcStatus status = access.AllowUsers();
        return status.IsOK && LeaseRequest.TryParseId(message, out LeaseRequest lease)
            ? access.AllowLease(lease.Id, writes)
            : status;
    }

    private static RpcStatus Txn(AccessChecker access, TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Compares)
        {
            if (Compare.TryParse(message, out Compare compare))
            {
                RpcStatus status = access.AllowRead(compare.Interval);
                if (!status.IsOK)
                {
                    return status;
                }
            }
        }

        RpcStatus first = Operations(access, txn.Success);
        return first.IsOK ? Operations(access, txn.Failure) : first;
    }

    private static RpcStatus Operations(AccessChecker access, RepeatedMessages operations)
    {
        foreach (ReadOnlySpan<byte> message in operations)
        {
            var operation = RequestOperation.Parse(message);
            RpcStatus status = operation.Kind switch
            {
                OperationKind.Range => Range(access, operation.Request),
                OperationKind.Put => Put(access, operation.Request),
                OperationKind.DeleteRange => DeleteRange(access, operation.Request),
                OperationKind.Txn => Txn(access, new TxnRequest(operation.Request)),
                _ => RpcStatus.OK,
            };
            if (!status.IsOK)
            {
                return status;
            }
        }

        return RpcStatus.OK;
    }
}
