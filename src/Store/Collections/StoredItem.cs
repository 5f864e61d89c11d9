namespace Keelson.Store.Collections;

/// <summary>An item whose value is decoded once for all indexes of a collection.</summary>
internal sealed class StoredItem(KeyValue item)
{
    private object? _reader;
    private object? _value;

    public KeyValue Item => item;

    public T Read<T>(StoreCollection<T> collection)
    {
        if (!ReferenceEquals(_reader, collection))
        {
            _value = collection.Read(item);
            _reader = collection;
        }

        return (T)_value!;
    }
}
