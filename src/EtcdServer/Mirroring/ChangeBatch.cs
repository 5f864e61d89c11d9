using System.Text;
using Keelson.Etcd;

namespace Keelson.EtcdServer.Mirroring;

/// <summary>
/// Changes that one transaction makes at the target. A later change of a key replaces the earlier one, because a
/// transaction may change a key only once.
/// </summary>
internal sealed class ChangeBatch(int operationsMax)
{
    /// <summary>Servers accept requests of 1.5 MiB, unless told otherwise.</summary>
    private const int BytesMax = 1 << 20;

    private readonly Dictionary<string, TxnOperation> _byKey = new(StringComparer.Ordinal);
    private long _bytes;

    public bool IsEmpty => _byKey.Count == 0;

    /// <summary>One operation is left for the position. An empty batch takes a change of any size.</summary>
    public bool HasCapacityFor(int operations, long bytes) =>
        IsEmpty || (_byKey.Count + operations < operationsMax && _bytes + bytes <= BytesMax);

    public void Add(TxnOperation change)
    {
        _byKey[Encoding.Latin1.GetString(KeyOf(change).Span)] = change;
        _bytes += SizeOf(change);
    }

    public IReadOnlyList<TxnOperation> Take()
    {
        TxnOperation[] changes = [.. _byKey.Values];
        _byKey.Clear();
        _bytes = 0;
        return changes;
    }

    public static long SizeOf(TxnOperation change) =>
        KeyOf(change).Length + (change is TxnOperation.Put put ? put.Command.Value.Length : 0);

    public static ReadOnlyMemory<byte> KeyOf(TxnOperation change) => change switch
    {
        TxnOperation.Put put => put.Command.Key,
        TxnOperation.DeleteRange deletion => deletion.Command.Keys.Key,
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}
