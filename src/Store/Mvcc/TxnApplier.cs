using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Applies Txn requests. First the branches are chosen and all checks are made, on the state before the transaction.
/// Then the operations run in order, and later ones see earlier writes. After the checks nothing can fail, so a
/// transaction is never applied in part.
/// </summary>
internal sealed class TxnApplier(
    WorkingState state, TxnReader reader, PutApplier puts, DeleteRangeApplier deletes, LateReads late)
{
    private IReadOnlyList<bool> _path = [];
    private int _step;
    private StoreError _rangeError;

    /// <summary>Writes succeeded (2) and responses (3) of TxnResponse.</summary>
    public StoreError Apply(TxnRequest txn, ProtoBuffer? response)
    {
        if (txn.PlainPuts.AreAll())
        {
            Execute(txn.PlainPuts, response);
            return StoreError.None;
        }

        PrepareFirstPut(txn);
        _path = reader.TakePath(state.View, txn);
        state.Operations.Range(reader.Ranges);
        StoreError error = CheckPath(txn);
        state.Operations.EndRun();
        if (error != StoreError.None)
        {
            return error;
        }

        _step = 0;
        if (response is { OmitsResults: true })
        {
            response.Bool(TxnResponse.SucceededField, _path[0]);
            response = null;
        }

        Execute(txn, response);
        return StoreError.None;
    }

    /// <summary>
    /// A typical transaction compares a key and then puts it, and nearly always succeeds: an update by Kubernetes, an
    /// election, a lock. Preparing the leaf for the put first means that it is fetched only once.
    /// </summary>
    private void PrepareFirstPut(TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Success)
        {
            if (RequestOperation.TryParse(message, out RequestOperation operation)
                && operation.Kind == OperationKind.Put
                && PutRequest.TryParse(operation.Request, out PutRequest put))
            {
                state.Keys.PrepareInsert(put.Key);
            }

            return;
        }
    }

    /// <summary>
    /// etcd checks the puts of the whole path before its ranges (3.5, apply: Txn): a put's error takes precedence.
    /// </summary>
    private StoreError CheckPath(TxnRequest txn)
    {
        _step = 0;
        _rangeError = StoreError.None;
        StoreError error = Check(txn);
        return error != StoreError.None ? error : _rangeError;
    }

    private StoreError Check(TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Branch(_path[_step++]))
        {
            StoreError error = Check(RequestOperation.Parse(message));
            if (error != StoreError.None)
            {
                return error;
            }
        }

        return StoreError.None;
    }

    private StoreError Check(scoped in RequestOperation operation)
    {
        switch (operation.Kind)
        {
            case OperationKind.Put:
                var put = PutRequest.Parse(operation.Request);
                state.Operations.Range(put.IgnoreValue || put.IgnoreLease ? 1 : 0);
                return puts.Check(put);
            case OperationKind.Txn:
                return Check(new TxnRequest(operation.Request));
            case OperationKind.Range when _rangeError == StoreError.None:
                var range = RangeRequest.Parse(operation.Request);
                _rangeError = state.View.CheckInTxn(range.Revision);
                return StoreError.None;
            case OperationKind.DeleteRange:
                deletes.Prepare(DeleteRangeRequest.Parse(operation.Request));
                return StoreError.None;
            default:
                return StoreError.None;
        }
    }

    private void Execute(PlainPuts plain, ProtoBuffer? response)
    {
        response?.Bool(TxnResponse.SucceededField, true);
        while (plain.Next())
        {
            puts.Apply(new PutRequest { Key = plain.Key, Value = plain.Value }, response: null);
            if (response is { IsOverflown: false })
            {
                TxnResponse.OpenMessages mark = TxnResponse.Begin(response, OperationKind.Put);
                TxnResponse.Header(response, state.CurrentRevision);
                TxnResponse.End(response, mark);
            }
        }
    }

    private void Execute(TxnRequest txn, ProtoBuffer? response)
    {
        bool succeeded = _path[_step++];
        response?.Bool(TxnResponse.SucceededField, succeeded);
        foreach (ReadOnlySpan<byte> message in txn.Branch(succeeded))
        {
            var operation = RequestOperation.Parse(message);
            if (response is null or { IsOverflown: true })
            {
                // As in a replay: the write takes effect, without a response.
                Execute(operation, null);
                continue;
            }

            TxnResponse.OpenMessages mark = TxnResponse.Begin(response, operation.Kind);
            Execute(operation, response);
            TxnResponse.End(response, mark);
        }
    }

    private void Execute(scoped in RequestOperation operation, ProtoBuffer? response)
    {
        switch (operation.Kind)
        {
            case OperationKind.Range:
                Range(operation.Request, response);
                break;
            case OperationKind.Put:
                var put = PutRequest.Parse(operation.Request);
                Header(response, state.Revision.Next());
                puts.Apply(put, response);
                break;
            case OperationKind.DeleteRange:
                DeleteRange(operation.Request, response);
                break;
            default:
                Header(response, null);
                Execute(new TxnRequest(operation.Request), response);
                break;
        }
    }

    private void Range(ReadOnlySpan<byte> message, ProtoBuffer? response)
    {
        state.Operations.Range();
        if (response is not null)
        {
            var range = RangeRequest.Parse(message);
            Header(response, state.CurrentRevision);
            if (!late.TryPostpone(range, message, response))
            {
                state.Ranges.Execute(state.View, range, response);
            }
        }
    }

    /// <summary>
    /// The revision in the header depends on whether the transaction has changed anything so far, so the header is
    /// written after the deletion.
    /// </summary>
    private void DeleteRange(ReadOnlySpan<byte> message, ProtoBuffer? response)
    {
        var request = DeleteRangeRequest.Parse(message);
        deletes.Apply(request, response);
        Header(response, state.CurrentRevision);
    }

    private static void Header(ProtoBuffer? response, Revision? revision)
    {
        if (response is not null)
        {
            TxnResponse.Header(response, revision);
        }
    }
}
