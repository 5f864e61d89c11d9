using Keelson.Base.Identity;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>Collects the transaction that gives one item its entries, and perhaps its value.</summary>
/// <param name="name">The item's key without the collection's prefix.</param>
/// <param name="lease">The item's. Its entries get it too, so that they end with it.</param>
internal sealed class IndexTransaction(Bytes name, LeaseId lease)
{
    /// <summary>
    /// A nested transaction may have as many operations as its parent leaves of the limit, which is 128 by default
    /// (etcd 3.5, v3rpc/key.go: checkTxnRequest).
    /// </summary>
    private const int FlatMax = 100;

    private const int NestedMax = 60;

    private readonly PutOptions? _options = lease.Value == 0 ? null : new PutOptions { Lease = lease };

    public List<Condition> When { get; } = [];

    public List<Operation> Then { get; } = [];

    public List<Operation> Otherwise { get; } = [];

    /// <summary>Entries that stay are put again, because views learn of an item's change by them.</summary>
    /// <param name="receipt">As it was read. If it has changed, the transaction reads it instead.</param>
    public void Replace(IndexLayout layout, KeyValue? receipt, Bytes[] keys)
    {
        Bytes receiptKey = layout.ReceiptOf(name);
        When.Add(Condition.Unchanged(receiptKey, receipt?.ModRevision ?? default));
        Otherwise.Add(Operation.Get(receiptKey));
        foreach (Bytes old in StaleItem.KeysIn(receipt))
        {
            if (!keys.Contains(old))
            {
                Then.Add(Operation.Delete(KeyRange.Single(layout.EntryOf(old, name))));
            }
        }

        foreach (Bytes key in keys)
        {
            Then.Add(Operation.Put(layout.EntryOf(key, name), default, _options));
        }

        if (keys.Length > 0)
        {
            Then.Add(Operation.Put(receiptKey, IndexKeys.Join(keys), _options));
        }
        else if (receipt is not null)
        {
            Then.Add(Operation.Delete(KeyRange.Single(receiptKey)));
        }
    }

    /// <summary>The first operation keeps its place among the results.</summary>
    public Transaction Finish() => new()
    {
        When = When,
        Then = Then.Count <= FlatMax ? Then : [Then[0], .. Then.Skip(1).Chunk(NestedMax).Select(Nest)],
        Otherwise = Otherwise,
    };

    private static Operation Nest(Operation[] part) => Operation.Nested(new Transaction { Then = part });
}
