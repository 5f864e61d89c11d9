using Keelson.Base.Identity;
using Keelson.Store.Indexes;

namespace Keelson.Store.Collections.Writes;

/// <summary>What becomes of an item.</summary>
/// <param name="Value">As it is stored; null to delete the item.</param>
internal readonly record struct ItemStep(Bytes? Value, LeaseId Lease = default);

/// <summary>The write of one item.</summary>
/// <param name="Prefix">That of its collection.</param>
/// <param name="Key">The item's key in the store.</param>
/// <param name="Indexes">Null if the program declares none for its collection.</param>
/// <param name="ValueType">That of the collection through which it is written.</param>
/// <param name="Gate">Null if that collection has a serializer of its own.</param>
/// <param name="Decide">
/// Gets the item, or null if it does not exist. Returns null to leave it as it is. It may run several times.
/// </param>
internal sealed record ItemWrite(
    Bytes Prefix, Bytes Key, IndexSet? Indexes, Type ValueType, VersionGate? Gate, Func<KeyValue?, ItemStep?> Decide)
{
    /// <summary>Whether the item probably does not exist, so that a first attempt need not read it.</summary>
    public bool IsCreation { get; init; }

    public Bytes Name => new(Key.Memory[Prefix.Length..]);
}

/// <param name="Revision">That of the write, or of the read if nothing was written.</param>
/// <param name="Before">The first item as it was.</param>
internal readonly record struct ItemOutcome(bool IsWritten, Revision Revision, KeyValue? Before);
