using Keelson.Base.Codec;
using Keelson.Store.Requests;

namespace Keelson.Store;

/// <summary>An operation of a transaction.</summary>
public abstract class Operation
{
    private Operation()
    {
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
    public static Operation Delete(KeyRange keys) => new DeleteOperation(keys);

    /// <summary>
    /// A transaction inside the transaction. Its conditions are evaluated on the state before the outermost one.
    /// </summary>
    public static Operation Nested(Transaction transaction) =>
        new OtherOperation(OperationKind.Txn, transaction.Write, transaction.FindLikelyPrefix);

    /// <summary>
    /// The keys that the operation reads or deletes, for <see cref="Transaction.FindLikelyPrefix()"/>.
    /// </summary>
    internal virtual KeyRange Keys => default;

    /// <summary>The key of a put, or of the deletion of one key; otherwise empty.</summary>
    internal virtual Bytes WrittenKey => default;

    /// <summary>Writes a RequestOp as a field of a transaction.</summary>
    internal abstract void Write(ProtoBuffer target, int field);

    /// <summary>There may be hundreds of thousands of puts, so each is one small object.</summary>
    private sealed class PutOperation(Bytes key, Bytes value, PutOptions? options) : Operation
    {
        internal override Bytes WrittenKey => key;

        internal override void Write(ProtoBuffer target, int field) =>
            RequestEncoder.PutOperation(target, field, key.Span, value.Span, options);
    }

    private sealed class DeleteOperation(KeyRange keys) : Operation
    {
        internal override KeyRange Keys => keys;

        internal override Bytes WrittenKey => keys.End.IsEmpty ? keys.Start : default;

        internal override void Write(ProtoBuffer target, int field)
        {
            int operation = target.BeginMessage(field);
            int request = target.BeginMessage((int)OperationKind.DeleteRange);
            RequestEncoder.DeleteRange(target, keys);
            target.EndMessage(request);
            target.EndMessage(operation);
        }
    }

    private sealed class OtherOperation(OperationKind kind, Action<ProtoBuffer> write, Func<KeyRange> keys) : Operation
    {
        internal override KeyRange Keys => keys();

        internal override void Write(ProtoBuffer target, int field)
        {
            int operation = target.BeginMessage(field);
            int request = target.BeginMessage((int)kind);
            write(target);
            target.EndMessage(request);
            target.EndMessage(operation);
        }
    }
}
