using Keelson.Base.Codec;
using Keelson.Store.History;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Copies the KeyValues of a list for the embedding API, without a message between the history and the caller. Like
/// <see cref="RangeValueWriter"/> it reads the values of a chunk in order of revision.
/// </summary>
/// <remarks>Used by one thread, inside one epoch pin.</remarks>
internal sealed class KeyValueCollector(HistoryStore history)
{
    private long[] _revisions = new long[64];
    private PendingKeyValue[] _items = new PendingKeyValue[64];
    private int _count;
    private bool _isAscending = true;

    /// <summary>Reserves an item in the list for a result, which is filled in when the chunk is full.</summary>
    public void Add(VersionEntry entry, int keyLength, List<KeyValue> results)
    {
        if (_count == _items.Length)
        {
            Array.Resize(ref _items, 2 * _count);
            Array.Resize(ref _revisions, 2 * _count);
        }

        _isAscending &= _count == 0 || _revisions[_count - 1] <= entry.Modified.Main;
        _revisions[_count] = entry.Modified.Main;
        _items[_count] = new PendingKeyValue(entry, keyLength, results.Count);
        _count++;
        results.Add(null!);
        if (_count == RangeValueWriter.ValuesMax)
        {
            Flush(results);
        }
    }

    /// <summary>Fills in the pending results that were added since the last chunk.</summary>
    /// <exception cref="StoreDamageException">
    /// A frame is missing, damaged or not the one that the tree expects.
    /// </exception>
    public void Flush(List<KeyValue> results)
    {
        if (!_isAscending)
        {
            Array.Sort(_revisions, _items, 0, _count);
        }

        var reader = new HistoryReader(history);
        foreach (ref readonly PendingKeyValue item in _items.AsSpan(0, _count))
        {
            ReadOnlySpan<byte> keyValue = reader.Read(item.Entry.Modified);
            ReadOnlySpan<byte> value = item.Entry.ValueIn(keyValue, item.KeyLength);
            int keyOffset = ProtoSize.Bytes(KeyValueCodec.KeyField, item.KeyLength) - item.KeyLength;
            results[item.Index] = item.Entry.Copy(keyValue.Slice(keyOffset, item.KeyLength), value);
        }

        _count = 0;
        _isAscending = true;
    }

    private readonly record struct PendingKeyValue(VersionEntry Entry, int KeyLength, int Index);
}
