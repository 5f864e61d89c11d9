using Keelson.Base.Codec;
using Keelson.Store.Mvcc;

namespace Keelson.EtcdServer.KeysV2.Nodes;

/// <summary>Changes that are not proposed yet, over the settings that they were computed from.</summary>
internal sealed class PendingSettings(ISettings settings) : ISettings
{
    private readonly SortedList<byte[], byte[]?> _changes = new(NameOrder.Instance);

    /// <summary>About how large the request is that makes these changes.</summary>
    public long Bytes { get; private set; }

    public bool IsEmpty => _changes.Count == 0;

    /// <param name="value">Null to remove the setting.</param>
    public void Set(byte[] name, byte[]? value)
    {
        Bytes += name.Length + (value?.Length ?? 0) + (2 * ProtoSize.VarintBytesMax);
        _changes[name] = value;
    }

    public byte[]? Find(ReadOnlySpan<byte> name)
    {
        int index = FirstFrom(name);
        return index < _changes.Count && name.SequenceEqual(_changes.GetKeyAtIndex(index))
            ? _changes.GetValueAtIndex(index)
            : settings.Find(name);
    }

    public KeyValuePair<byte[], byte[]>? Next(ReadOnlySpan<byte> from)
    {
        KeyValuePair<byte[], byte[]>? below = settings.Next(from);
        for (int index = FirstFrom(from); index < _changes.Count; index++)
        {
            byte[] name = _changes.GetKeyAtIndex(index);
            int order = below is { } found ? name.AsSpan().SequenceCompareTo(found.Key) : -1;
            if (order > 0)
            {
                return below;
            }

            if (_changes.GetValueAtIndex(index) is { } value)
            {
                return new(name, value);
            }

            if (order == 0)
            {
                below = settings.Next([.. name, 0]);
            }
        }

        return below;
    }

    /// <summary>Adds all changes to a Settings request.</summary>
    public void WriteTo(ProtoBuffer request)
    {
        foreach ((byte[] name, byte[]? value) in _changes)
        {
            SettingsApplier.Write(request, name, value);
        }
    }

    /// <summary>The index of the first change whose name is at or after this one.</summary>
    private int FirstFrom(ReadOnlySpan<byte> name)
    {
        int low = 0;
        int high = _changes.Count;
        while (low < high)
        {
            int middle = (low + high) / 2;
            if (_changes.GetKeyAtIndex(middle).AsSpan().SequenceCompareTo(name) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private sealed class NameOrder : IComparer<byte[]>
    {
        public static readonly NameOrder Instance = new();

        public int Compare(byte[]? x, byte[]? y) => x.AsSpan().SequenceCompareTo(y);
    }
}
