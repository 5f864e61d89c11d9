using Keelson.Store.Indexes.Layout;

namespace Keelson.Store.Indexes;

/// <summary>An index as a program has declared it.</summary>
internal sealed class DeclaredIndex<T>
{
    /// <summary>The entries of an old and a new value must fit into one transaction.</summary>
    private const int KeysMax = 500;

    private const int KeyBytesMax = 64 << 10;

    private readonly Func<T, Bytes[]> _select;

    /// <param name="select">The encoded keys of a value, each once.</param>
    public DeclaredIndex(StoreCollection<T> collection, string name, Type keyType, Func<T, Bytes[]> select)
    {
        (Collection, _select) = (collection, select);
        Layout = new IndexLayout(collection.Prefix, name);
        Monitor = new IndexMonitor(
            new IndexRepair(Store, Layout, KeysOfStored), new IndexSeal(Store, Layout, IndexKeys.Describe(keyType)));
    }

    public StoreCollection<T> Collection { get; }

    public IKeelsonStore Store => Collection.Store;

    public IndexLayout Layout { get; }

    public IndexMonitor Monitor { get; }

    public bool IsUnique { get; init; }

    /// <exception cref="ArgumentException">They are too many, or too long.</exception>
    public Bytes[] KeysOf(T value)
    {
        Bytes[] keys = _select(value);
        int bytes = 0;
        foreach (Bytes key in keys)
        {
            bytes += key.Length;
        }

        return keys.Length <= KeysMax && bytes <= KeyBytesMax
            ? keys
            : throw new ArgumentException(
                $"expected at most {KeysMax} keys of {KeyBytesMax} bytes in all for {Layout}, found {keys.Length} of "
                + $"{bytes} bytes",
                nameof(value));
    }

    private Bytes[] KeysOfStored(KeyValue item)
    {
        try
        {
            return Collection.IsLock(item) ? [] : KeysOf(Collection.Read(item));
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // One bad value must not stop every query. ListUnreadableAsync names it.
            return [IndexKeys.Unreadable];
        }
    }
}
