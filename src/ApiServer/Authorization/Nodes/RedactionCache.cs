using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>All nodes read the same redacted objects; this saves decoding them for each.</summary>
/// <param name="redact">Also names the node that an object belongs to.</param>
internal sealed class RedactionCache(int capacity, Func<ApiDocument, (KubernetesObject Value, string Node)> redact)
{
    private const int CachedBytesMax = 4096;

    /// <summary>An object may be in this many slots, and replaces the one with the oldest revision.</summary>
    private const int Ways = 8;

    private readonly Redacted?[] _entries = new Redacted?[capacity + Ways];

    public (ReadOnlyMemory<byte> Value, string Node) Of(in StoredObject stored)
    {
        ulong hash = Hash64.Compute(stored.Value.Span);
        Span<Redacted?> slots = _entries.AsSpan((int)(hash % (ulong)capacity), Ways);
        int oldest = 0;
        for (int index = 0; index < Ways; index++)
        {
            Redacted? known = Volatile.Read(ref slots[index]);
            if (known?.Hash == hash && known.Revision == stored.Revision.Value)
            {
                return (known.Value, known.Node);
            }

            if ((known?.Revision ?? 0) < (slots[oldest]?.Revision ?? 0))
            {
                oldest = index;
            }
        }

        (KubernetesObject redacted, string node) = redact(stored.Decode());
        var entry = new Redacted(hash, stored.Revision.Value, node, StorageCodec.Encode(redacted));
        Volatile.Write(ref slots[oldest], entry.Value.Length <= CachedBytesMax ? entry : null);
        return (entry.Value, node);
    }

    private sealed record Redacted(ulong Hash, long Revision, string Node, ReadOnlyMemory<byte> Value);
}
