using Keelson.Base.Codec;
using Keelson.Store.Requests;

namespace Keelson.Store;

/// <summary>An operation of a transaction.</summary>
public abstract class Operation
{
    private readonly OperationKind _kind;

    private Operation(OperationKind kind)
    {
        _kind = kind;
    }

    /// <summary>Sets a key.</summary>
    public static Operation Put(Bytes key, Bytes value, PutOptions? options = null) =>
        new PutOperation(key, value, options);

    /// <summary>Reads keys as they are after the operations before it.</summary>
    public static Operation Get(RangeQuery query) =>
        new OtherOperation(OperationKind.Range, target => RequestEncoder.Range(target, query), () => query.Keys);

    /// <summary>Reads one key as it is after the operations before it.</summary>
    public static Operation Get(Bytes key) => Get(new RangeQuery { Keys = KeyRange.Single(key) });

    /// <summary>Deletes keys.</summary>
    public static Operation Delete(KeyRange keys) =>
        new OtherOperation(OperationKind.DeleteRange, target => RequestEncoder.DeleteRange(target, keys), () => keys);

    /// <summary>
    /// A transaction inside the transaction. Its conditions are evaluated on the state before the outermost one.
    /// </summary>
    public static Operation Nested(Transaction transaction) =>
        new OtherOperation(OperationKind.Txn, transaction.Write, transaction.FindLikelyPrefix);

    /// <summary>
    /// The keys that the operation reads or deletes, for <see cref="Transaction.FindLikelyPrefix()"/>.
    /// </summary>
    internal virtual KeyRange Keys => default;

    internal void Write(ProtoBuffer target)
    {
        int mark = target.BeginMessage((int)_kind);
        WriteRequest(target);
        target.EndMessage(mark);
    }

    private protected abstract void WriteRequest(ProtoBuffer target);

    /// <summary>There may be hundreds of thousands of puts, so each is one small object.</summary>
    private sealed class PutOperation(Bytes key, Bytes value, PutOptions? options) : Operation(OperationKind.Put)
    {
        private protected override void WriteRequest(ProtoBuffer target) =>
            RequestEncoder.Put(target, key, value, options);
    }

    private sealed class OtherOperation(OperationKind kind, Action<ProtoBuffer> write, Func<KeyRange> keys)
        : Operation(kind)
    {
        internal override KeyRange Keys => keys();

        private protected override void WriteRequest(ProtoBuffer target) => write(target);
    }
}
