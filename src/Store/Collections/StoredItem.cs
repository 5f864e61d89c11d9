using System.Text.Json;

namespace Keelson.Store.Collections;

/// <summary>An item whose value is decoded once for all indexes of a collection.</summary>
internal sealed class StoredItem(KeyValue item)
{
    private object? _reader;
    private object? _value;

    public KeyValue Item => item;

    /// <summary>Whether some program may have meant the value as an item: it was decoded, or it is JSON.</summary>
    public bool IsPlausible()
    {
        try
        {
            if (_reader is null)
            {
                JsonDocument.Parse(item.Value.Memory, new JsonDocumentOptions { MaxDepth = int.MaxValue }).Dispose();
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    public T Read<T>(StoreCollection<T> collection)
    {
        if (!ReferenceEquals(_reader, collection))
        {
            _value = collection.Decode(item);
            _reader = collection;
        }

        return (T)_value!;
    }
}
