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
    public static RpcStatus Range(AccessJudge judge, ReadOnlySpan<byte> message) =>
        RequestValidator.CheckRange(message) == StoreError.None
            ? judge.AllowRead(RangeRequest.Parse(message).Interval)
            : RpcStatus.OK;

    public static RpcStatus Put(AccessJudge judge, ReadOnlySpan<byte> message)
    {
        if (RequestValidator.CheckPut(message) != StoreError.None)
        {
            return RpcStatus.OK;
        }

        var put = PutRequest.Parse(message);
        var key = new KeyInterval(put.Key, default);
        RpcStatus status = judge.AllowWrite(key);
        status = status.IsOK && put.Lease != 0 ? judge.AllowLease(put.Lease, writes: true) : status;
        return status.IsOK && put.PreviousKeyValue ? judge.AllowRead(key) : status;
    }

    public static RpcStatus DeleteRange(AccessJudge judge, ReadOnlySpan<byte> message)
    {
        if (RequestValidator.CheckDeleteRange(message) != StoreError.None)
        {
            return RpcStatus.OK;
        }

        var deletion = DeleteRangeRequest.Parse(message);
        RpcStatus status = judge.AllowWrite(deletion.Interval);
        return status.IsOK && deletion.PreviousKeyValues ? judge.AllowRead(deletion.Interval) : status;
    }

    /// <summary>All compares and both branches, those of nested transactions too.</summary>
    public static RpcStatus Txn(AccessJudge judge, ReadOnlySpan<byte> message) =>
        TxnShape.IsWellFormed(message) ? Txn(judge, new TxnRequest(message)) : RpcStatus.OK;

    public static RpcStatus LeaseRevoke(AccessJudge judge, ReadOnlySpan<byte> message) =>
        Lease(judge, message, writes: true);

    /// <summary>The keys of a lease are shown only on demand.</summary>
    public static RpcStatus LeaseTimeToLive(AccessJudge judge, ReadOnlySpan<byte> message)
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

        return showsKeys ? Lease(judge, message, writes: false) : judge.AllowUsers();
    }

    public static RpcStatus LeaseLeases(AccessJudge judge, ReadOnlySpan<byte> message)
    {
        RpcStatus status = judge.AllowUsers();
        foreach (long lease in judge.Leases.Leases)
        {
            status = status.IsOK ? judge.AllowLease(lease, writes: false) : status;
        }

        return status;
    }

    /// <summary>Everybody may see alarms, but not change them.</summary>
    public static RpcStatus Alarm(AccessJudge judge, ReadOnlySpan<byte> message) =>
        AlarmRequest.TryParse(message, out AlarmRequest alarm) && alarm.Action == AlarmAction.Get
            ? judge.AllowUsers()
            : judge.AllowRoot();

    private static RpcStatus Lease(AccessJudge judge, ReadOnlySpan<byte> message, bool writes)
    {
        RpcStatus status = judge.AllowUsers();
        return status.IsOK && LeaseRequest.TryParseId(message, out LeaseRequest lease)
            ? judge.AllowLease(lease.Id, writes)
            : status;
    }

    private static RpcStatus Txn(AccessJudge judge, TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Compares)
        {
            if (Compare.TryParse(message, out Compare compare))
            {
                RpcStatus status = judge.AllowRead(compare.Interval);
                if (!status.IsOK)
                {
                    return status;
                }
            }
        }

        RpcStatus first = Operations(judge, txn.Success);
        return first.IsOK ? Operations(judge, txn.Failure) : first;
    }

    private static RpcStatus Operations(AccessJudge judge, RepeatedMessages operations)
    {
        foreach (ReadOnlySpan<byte> message in operations)
        {
            var operation = RequestOperation.Parse(message);
            RpcStatus status = operation.Kind switch
            {
                OperationKind.Range => Range(judge, operation.Request),
                OperationKind.Put => Put(judge, operation.Request),
                OperationKind.DeleteRange => DeleteRange(judge, operation.Request),
                OperationKind.Txn => Txn(judge, new TxnRequest(operation.Request)),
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
