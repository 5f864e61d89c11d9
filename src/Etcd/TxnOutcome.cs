namespace Keelson.Etcd;

/// <summary>
/// The result of an operation in the executed branch of a transaction. Results have the order of the operations.
/// </summary>
internal abstract record TxnOutcome
{
    private TxnOutcome()
    {
    }

    public sealed record Range(RangeReply Result) : TxnOutcome;

    public sealed record Put(PutReply Result) : TxnOutcome;

    public sealed record DeleteRange(DeleteRangeReply Result) : TxnOutcome;

    public sealed record Txn(TxnReply Result) : TxnOutcome;
}
