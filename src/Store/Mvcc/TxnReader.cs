using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Evaluates what a transaction reads from the state before it: which branches its compares select, and whether its
/// ranges are readable. One thread at a time, inside an epoch pin or on the owner's thread.
/// </summary>
internal sealed class TxnReader(PageStore pages, HistoryStore history, ReadScope scope)
{
    private readonly CompareReader _compares = new(pages, history, scope);
    private readonly RangeReader _ranges = new(pages, history, scope);
    private readonly List<bool> _path = [];

    /// <summary>
    /// The number of ranges that the last path or response has read. Like etcd, it counts each evaluated compare as a
    /// range.
    /// </summary>
    public int Ranges { get; private set; }

    /// <summary>
    /// Evaluates all compares on the state before the transaction, including those of nested transactions in the
    /// selected branches (etcd 3.5, apply: compareToPath). The result has one value per transaction, in the order of
    /// execution.
    /// </summary>
    public IReadOnlyList<bool> TakePath(ReadView view, TxnRequest txn)
    {
        _path.Clear();
        Ranges = 0;
        AppendPath(view, txn);
        return _path;
    }

    /// <summary>
    /// Executes a transaction that only reads and has no nested ones; writes succeeded (2) and responses (3) of
    /// TxnResponse.
    /// </summary>
    public StoreError Execute(ReadView view, TxnRequest txn, ProtoBuffer output)
    {
        bool succeeded = TakePath(view, txn)[0];
        foreach (ReadOnlySpan<byte> message in txn.Branch(succeeded))
        {
            StoreError error = Check(view, message);
            if (error != StoreError.None)
            {
                return error;
            }
        }

        output.Bool(TxnResponse.SucceededField, succeeded);
        foreach (ReadOnlySpan<byte> message in txn.Branch(succeeded))
        {
            var operation = RequestOperation.Parse(message);
            var range = RangeRequest.Parse(operation.Request);
            TxnResponse.OpenMessages mark = TxnResponse.Begin(output, operation.Kind);
            TxnResponse.Header(output, view.Current);
            _ranges.Execute(view, range, output);
            Ranges++;
            TxnResponse.End(output, mark);
        }

        return StoreError.None;
    }

    private static StoreError Check(ReadView view, ReadOnlySpan<byte> message)
    {
        var operation = RequestOperation.Parse(message);
        var range = RangeRequest.Parse(operation.Request);
        return view.CheckInTxn(range.Revision);
    }

    private void AppendPath(ReadView view, TxnRequest txn)
    {
        bool succeeded = AllHold(view, txn.Compares);
        _path.Add(succeeded);
        foreach (ReadOnlySpan<byte> message in txn.Branch(succeeded))
        {
            if (RequestOperation.TryParse(message, out RequestOperation operation)
                && operation.Kind == OperationKind.Txn)
            {
                AppendPath(view, new TxnRequest(operation.Request));
            }
        }
    }

    private bool AllHold(ReadView view, RepeatedMessages compares)
    {
        foreach (ReadOnlySpan<byte> message in compares)
        {
            Ranges++;
            if (!Compare.TryParse(message, out Compare compare) || !_compares.Holds(view, compare))
            {
                return false;
            }
        }

        return true;
    }
}
