namespace Keelson.Objects.Json;

/// <summary>
/// Recently decoded parts of objects, by their JSON. The pods of a workload have equal labels, owners, resources and
/// tolerations. Cached objects are never changed, so they can share one instance of each, decoded once.
/// </summary>
/// <remarks>A direct-mapped cache without locks: a lost entry only costs one more copy.</remarks>
internal sealed class SharedValues
{
    /// <summary>A longer value is not kept, but its parts may be.</summary>
    public const int JsonBytesMax = 1024;

    private const int Slots = 4096;

    private readonly SharedValue?[] _entries = new SharedValue?[Slots];
    private readonly ulong[] _lastMissed = new ulong[Slots];

    /// <summary>The caller checks the type.</summary>
    public object? Find(ulong hash, ReadOnlySpan<byte> json) =>
        _entries[hash % Slots] is { } entry && json.SequenceEqual(entry.Json) ? entry.Value : null;

    /// <summary>A value is kept when it is offered the second time, so that unique ones replace nothing.</summary>
    public void Offer(ulong hash, ReadOnlySpan<byte> json, object value)
    {
        if (_lastMissed[hash % Slots] == hash)
        {
            _entries[hash % Slots] = new SharedValue(json.ToArray(), value);
        }

        _lastMissed[hash % Slots] = hash;
    }

    private sealed record SharedValue(byte[] Json, object Value);
}
