using Keelson.Store.Collections;
using Keelson.Store.Collections.Queries;
using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>An index as a program has declared it. All its collections of one store and prefix share it.</summary>
internal sealed class DeclaredIndex
{
    /// <summary>The entries of an old and a new value must fit into one transaction.</summary>
    private const int KeysMax = 500;

    private const int KeyBytesMax = 64 << 10;

    private readonly Func<StoredItem, Bytes[]> _select;
    private volatile bool _isUnique;

    /// <param name="selector">The program's own function, which <paramref name="select"/> calls.</param>
    /// <param name="select">The encoded keys of an item, each once.</param>
    public DeclaredIndex(
        IndexSet set, IndexDefinition definition, Type valueType, Delegate selector, Func<StoredItem, Bytes[]> select)
    {
        (Set, Definition, ValueType, _select) = (set, definition, valueType, select);
        Binding = new IndexBinding(this);
        Comparison = new SelectorComparison(this, selector);
        Repair = new IndexRepair(this);
        Monitor = new IndexMonitor(this);
        Audit = new IndexAudit(this);
        Feed = new ChangeFeed(Store, KeyRange.Prefix(Layout.Items), ListEntries);
    }

    public IndexSet Set { get; }

    public IKeelsonStore Store => Set.Store;

    public IndexLayout Layout => Set.Layout;

    public IndexDefinition Definition { get; }

    /// <summary>The type as which it reads items.</summary>
    public Type ValueType { get; }

    public IndexBinding Binding { get; }

    public SelectorComparison Comparison { get; }

    public IndexRepair Repair { get; }

    public IndexMonitor Monitor { get; }

    public IndexAudit Audit { get; }

    public ChangeFeed Feed { get; }

    /// <summary>Whether any of its declarations says so.</summary>
    public bool IsUnique => _isUnique;

    public void MakeUnique() => _isUnique = true;

    /// <exception cref="ArgumentException">They are too many, or too long.</exception>
    public Bytes[] KeysOf(StoredItem item)
    {
        Bytes[] keys = _select(item);
        int bytes = IndexKeys.LengthOf(keys);
        return keys.Length <= KeysMax && bytes <= KeyBytesMax
            ? keys
            : throw new ArgumentException(
                $"expected at most {KeysMax} keys of {KeyBytesMax} bytes in all for {this}, found {keys.Length} of "
                + $"{bytes} bytes");
    }

    /// <summary>For an item that anybody may have written.</summary>
    public Bytes[] FindKeys(StoredItem item)
    {
        try
        {
            return KeysOf(item);
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            return [item.IsPlausible() ? IndexKeys.Unplaced : IndexKeys.Unreadable];
        }
    }

    /// <summary>
    /// Like <see cref="FindKeys(StoredItem)"/>. An item that this program cannot read has the place that another
    /// version has given it with the same selector, so that only the queries that return it fail.
    /// </summary>
    public Bytes[] FindKeys(StoredItem item, Receipt receipt, IndexCatalog catalog)
    {
        Bytes[] keys = FindKeys(item);
        if (!keys.Contains(IndexKeys.Unplaced))
        {
            return keys;
        }

        IEnumerable<Bytes[]> places =
            from listed in catalog.Indexes
            where listed.Definition with { Version = Definition.Version } == Definition
            let part = receipt.Of(listed.Number)
            where part.IsCurrent && !IndexKeys.AreUnknown(part.Keys)
            select part.Keys;
        return places.LastOrDefault(keys);
    }

    public override string ToString() => Layout.Describe(Definition.Name);

    private Bytes[]? ListEntries(KeyValue item)
    {
        Bytes[] keys = FindKeys(new StoredItem(item));
        Bytes name = Layout.NameOfItem(item.Key);
        return IndexKeys.AreUnknown(keys) ? null : Array.ConvertAll(keys, key => IndexLayout.Concat(key, name));
    }
}
