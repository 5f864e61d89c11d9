namespace Keelson.Etcd;

/// <summary>An operation in a transaction.</summary>
public abstract record TxnOperation
{
    private TxnOperation()
    {
    }

    public sealed record Range(RangeCommand Query) : TxnOperation;

    public sealed record Put(PutCommand Command) : TxnOperation;

    public sealed record DeleteRange(DeleteRangeCommand Command) : TxnOperation;

    public sealed record Txn(TxnCommand Command) : TxnOperation;
}
