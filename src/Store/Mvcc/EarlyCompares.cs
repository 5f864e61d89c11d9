using System.Buffers;
using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Compares the keys of large intervals before their transaction is proposed, since all other requests would wait while
/// it is applied. The results go with the transaction, and apply looks only at keys that have changed since.
/// </summary>
/// <remarks>
/// Example: a transaction puts a key if a million others have the value "ready". The member that received it finds that
/// all have it at revision 500. When the transaction is applied, at revision 510, each member looks only at the keys of
/// the ten revisions in between.
/// </remarks>
internal sealed class EarlyCompares(PageStore pages, HistoryStore history, ReadScope scope)
{
    private readonly CompareReader _reader = new(pages, history, scope);
    private ReadView _view;
    private bool _trustsResults;

    /// <summary>A compare over fewer keys than this is left until the transaction is applied.</summary>
    public required int KeysMin { get; init; }

    /// <summary>Whether a validated transaction compares intervals, also within a nested one.</summary>
    public static bool AreIn(TxnRequest txn)
    {
        foreach (ReadOnlySpan<byte> message in txn.Compares)
        {
            if (!Compare.Parse(message).RangeEnd.IsEmpty)
            {
                return true;
            }
        }

        return AreIn(txn.Success) || AreIn(txn.Failure);
    }

    /// <summary>Copies a validated transaction and adds the results of its compares in a published state.</summary>
    /// <param name="isCopy">
    /// Whether the transaction is an earlier output of this method. Then only keys that have changed since are
    /// compared. Otherwise any results in it may come from a client, and are replaced.
    /// </param>
    /// <param name="target">Receives the copy.</param>
    public void Copy(ReadView view, TxnRequest txn, bool isCopy, ProtoBuffer target)
    {
        _view = view;
        _trustsResults = isCopy;
        Copy(txn, target);
    }

    private static bool AreIn(RepeatedMessages operations)
    {
        foreach (ReadOnlySpan<byte> message in operations)
        {
            var operation = RequestOperation.Parse(message);
            if (operation.Kind == OperationKind.Txn && AreIn(new TxnRequest(operation.Request)))
            {
                return true;
            }
        }

        return false;
    }

    private void Copy(TxnRequest txn, ProtoBuffer target)
    {
        // Compares after a failed one are skipped. They are evaluated later only if that result changes.
        bool holds = true;
        foreach (ReadOnlySpan<byte> message in txn.Compares)
        {
            int mark = target.BeginMessage(TxnRequest.CompareField);
            target.Write(message);
            holds = AddResult(message, target, holds);
            target.EndMessage(mark);
        }

        Copy(txn.Success, target, TxnRequest.SuccessField);
        Copy(txn.Failure, target, TxnRequest.FailureField);
    }

    private void Copy(RepeatedMessages operations, ProtoBuffer target, int field)
    {
        foreach (ReadOnlySpan<byte> message in operations)
        {
            var operation = RequestOperation.Parse(message);
            if (operation.Kind != OperationKind.Txn)
            {
                target.Message(field, message);
                continue;
            }

            int mark = target.BeginMessage(field);
            int inner = target.BeginMessage((int)OperationKind.Txn);
            Copy(new TxnRequest(operation.Request), target);
            target.EndMessage(inner);
            target.EndMessage(mark);
        }
    }

    /// <summary>Returns whether this compare and those before it hold.</summary>
    private bool AddResult(ReadOnlySpan<byte> message, ProtoBuffer target, bool holds)
    {
        var compare = Compare.Parse(message);
        if (compare.RangeEnd.IsEmpty)
        {
            return holds;
        }

        if (!_trustsResults)
        {
            compare.HoldsAt = 0;
            compare.Exception = default;
        }

        if (!holds || CountKeys(compare.Interval) < KeysMin)
        {
            Compare.WriteResult(target, 0, default);
            return holds;
        }

        holds = _reader.Holds(_view, compare);
        Compare.WriteResult(target, holds ? _view.Current.Value : 0, holds ? default : _reader.Exception);
        return holds;
    }

    private long CountKeys(scoped KeyInterval interval) =>
        TreeCounter.CountLive(pages, _view.Keys, interval.Start, interval.End, interval.ToEnd);
}
