using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.History;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Writes the KeyValues of a list in chunks. The values of a chunk are read in order of revision, so that neighbours in
/// the history share a read. They are written in the order in which they were added, since the tree knows their lengths
/// and thus their offsets.
/// </summary>
/// <remarks>
/// Used by one thread, inside one epoch pin. Holds revisions and offsets, never values.
/// </remarks>
internal sealed class RangeValueWriter(HistoryStore history, int field)
{
    /// <summary>A chunk is written when it has this many values or bytes.</summary>
    public const int ValuesMax = 1024;
    public const int BytesMax = 1 << 20;

    private long[] _revisions = new long[64];
    private PendingValue[] _items = new PendingValue[64];
    private int _count;
    private int _bytes;

    /// <summary>All values of a chunk have the same field.</summary>
    private int _field;

    private bool _isAscending = true;

    /// <summary>Adds a result, and writes the chunk if it is full.</summary>
    public void Add(VersionEntry entry, int keyLength, ProtoBuffer output) =>
        Add(new ValueReference(field, entry.Modified, entry.KeyValueBytes(keyLength)), output);

    /// <inheritdoc cref="Add(VersionEntry, int, ProtoBuffer)"/>
    public void Add(in ValueReference value, ProtoBuffer output)
    {
        if (output.IsOutline)
        {
            value.Write(output);
            return;
        }

        if (_count == _items.Length)
        {
            Array.Resize(ref _items, 2 * _count);
            Array.Resize(ref _revisions, 2 * _count);
        }

        _isAscending &= _count == 0 || _revisions[_count - 1] <= value.Revision.Main;
        _revisions[_count] = value.Revision.Main;
        _items[_count] = new PendingValue(value.Revision, _bytes, value.Length);
        _field = value.Field;
        _bytes += ProtoSize.Message(value.Field, value.Length);
        _count++;
        if (_count >= ValuesMax || _bytes >= BytesMax)
        {
            Flush(output);
        }
    }

    /// <summary>Writes the results that were added since the last chunk.</summary>
    /// <exception cref="StoreDamageException">
    /// A frame is missing, damaged or not the one that the tree expects.
    /// </exception>
    public void Flush(ProtoBuffer output)
    {
        if (_count == 0)
        {
            return;
        }

        if (!_isAscending)
        {
            Array.Sort(_revisions, _items, 0, _count);
        }

        Span<byte> target = output.GetSpan(_bytes);
        var reader = new HistoryReader(history);
        foreach (PendingValue item in _items.AsSpan(0, _count))
        {
            ReadOnlySpan<byte> keyValue = reader.Read(item.Revision);
            if (keyValue.Length != item.Length)
            {
                throw HistoryDamage.WrongLength(item.Revision, item.Length, keyValue.Length);
            }

            var writer = new ProtoWriter(target[item.Offset..]);
            writer.BeginMessage(_field, item.Length);
            writer.Raw(keyValue);
        }

        output.Advance(_bytes);
        _count = 0;
        _bytes = 0;
        _isAscending = true;
    }

    private readonly record struct PendingValue(ChangeRevision Revision, int Offset, int Length);
}
