using System.Buffers;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using Keelson.Base.Codec;
using Keelson.Store.History;
using Keelson.Store.Requests;

namespace Keelson.Store.Mvcc;

/// <summary>Gathers the results of one range and sorts them. It holds no values.</summary>
internal sealed class RangeSorter(HistoryStore history, ReadScope scope)
{
    /// <summary>A longer list is not kept for the next range.</summary>
    private const int KeptItemsMax = 4096;

    // An initial capacity avoids the JIT compilation that an empty collection of structs needs.
    private readonly List<Item> _items = new(4);
    private readonly ProtoBuffer _keys = new();
    private readonly ProtoBuffer _keptKeys = new();
    private Comparison<Item>? _comparison;
    private SortTarget _target;
    private bool _isDescending;
    private int _added;

    /// <summary>
    /// False if the keys come from the history later. An item's offset is then its place in key order.
    /// </summary>
    public bool KeepsKeys { get; set; }

    public int Count => _items.Count;

    public long Bytes => ((long)_items.Count * Unsafe.SizeOf<Item>()) + _keys.Length;

    public void Begin(SortTarget target, bool isDescending)
    {
        Clear();
        _target = target;
        _isDescending = isDescending;
    }

    public void Clear()
    {
        _items.Clear();
        _added = 0;
        _items.Capacity = Math.Min(_items.Capacity, KeptItemsMax);
        _keys.Release();
        _keptKeys.Release();
    }

    /// <summary>Adds a result and returns the space for its key, which is empty unless keys are kept.</summary>
    public Span<byte> Add(VersionEntry entry, int keyLength)
    {
        _items.Add(new Item(entry, KeepsKeys ? _keys.Length : _added++, keyLength));
        if (!KeepsKeys)
        {
            return default;
        }

        Span<byte> key = _keys.GetSpan(keyLength)[..keyLength];
        _keys.Advance(keyLength);
        return key;
    }

    public int KeyLengthAt(int index) => _items[index].KeyLength;

    public VersionEntry EntryAt(int index) => _items[index].Entry;

    public ReadOnlySpan<byte> KeyAt(int index) => Key(_items[index]);

    /// <summary>
    /// Once there are twice as many results as needed, drops those that sort last. A query for the newest of a million
    /// keys then takes the memory of a few.
    /// </summary>
    public void Prune(int needed)
    {
        if (Count / 2 < needed)
        {
            return;
        }

        Sort();
        _items.RemoveRange(needed, Count - needed);
        if (!KeepsKeys)
        {
            return;
        }

        _items.Sort(static (left, right) => left.KeyOffset.CompareTo(right.KeyOffset));
        foreach (ref Item item in CollectionsMarshal.AsSpan(_items))
        {
            ReadOnlySpan<byte> key = Key(item);
            item = item with { KeyOffset = _keptKeys.Length };
            _keptKeys.Write(key);
        }

        _keys.TakeOver(_keptKeys);
    }

    /// <summary>Sorts by the target. Equal results stay in key order, also when descending.</summary>
    public void Sort()
    {
        try
        {
            _items.Sort(_comparison ??= Compare);
        }
        catch (InvalidOperationException exception) when (exception.InnerException is { } cause)
        {
            // Comparisons may read values, and Sort wraps their exceptions. Callers need the original type to tell a
            // failed disk from a bug.
            ExceptionDispatchInfo.Throw(cause);
        }
    }

    private int Compare(Item left, Item right)
    {
        scope.Step();
        int order = _isDescending ? CompareTargets(right, left) : CompareTargets(left, right);
        return order != 0 ? order : left.KeyOffset.CompareTo(right.KeyOffset);
    }

    private int CompareTargets(Item left, Item right) => _target switch
    {
        SortTarget.Version => left.Entry.Version.CompareTo(right.Entry.Version),
        SortTarget.Create => left.Entry.CreateRevision.CompareTo(right.Entry.CreateRevision),
        SortTarget.Mod => left.Entry.Modified.Main.CompareTo(right.Entry.Modified.Main),
        SortTarget.Value => Value(left).SequenceCompareTo(Value(right)),
        _ => left.KeyOffset.CompareTo(right.KeyOffset),
    };

    /// <summary>Keys were added in ascending order, so their offsets in the buffer sort like the keys.</summary>
    private ReadOnlySpan<byte> Key(Item item) => _keys.Written.Slice(item.KeyOffset, item.KeyLength);

    private ReadOnlySpan<byte> Value(Item item) => history.ReadValue(item.Entry.Modified);

    [StructLayout(LayoutKind.Auto)]
    private readonly record struct Item(VersionEntry Entry, int KeyOffset, int KeyLength);
}
