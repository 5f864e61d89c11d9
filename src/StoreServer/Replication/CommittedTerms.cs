using Keelson.Raft.Log;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// An outline of the entries that a member knows to be committed. In Raft, the outlines of all members fit one log. If
/// two do not, a majority has forgotten entries, and has committed others in their place.
/// </summary>
/// <remarks>
/// Example: a member has applied entry 90 of term 4. While it is away, the others' disks are set back to entry 70, and
/// their term 5 begins with entry 71. However far they have come since, that start contradicts entry 90.
/// </remarks>
/// <param name="Last">The last applied entry.</param>
/// <param name="Starts">The starts of the latest terms, in any order. Some may be missing.</param>
internal sealed record CommittedTerms(EntryId Last, IReadOnlyList<TermStart> Starts)
{
    /// <summary>The outline must fit a hello.</summary>
    public const int StartsMax = 64;

    public static CommittedTerms None { get; } = new(default, []);

    /// <summary>
    /// The last entry that has changed a key, if known. <see cref="Last"/> alone may hide its loss: a leader that stops
    /// applies the first entry of the next term, but not that term's record.
    /// </summary>
    public EntryId LastWrite { get; init; }

    public static CommittedTerms Read(ReadOnlySpan<byte> bytes)
    {
        var all = new TermStart[bytes.Length / TermStart.Bytes];
        for (int number = 0; number < all.Length; number++)
        {
            all[number] = TermStart.Read(bytes[(number * TermStart.Bytes)..]);
        }

        return all.Length < 2 ? None : new CommittedTerms(all[0].First, all[2..]) { LastWrite = all[1].First };
    }

    /// <summary>Whether no log can have both entries, because terms never decrease along a log.</summary>
    public static bool Exclude(EntryId one, EntryId other) => one.Index.Value > 0 && other.Index.Value > 0
        && ((one.Index <= other.Index && one.Term > other.Term) || (other.Index <= one.Index && other.Term > one.Term));

    public byte[] Encode()
    {
        TermStart[] all = [new(Last, 0), new(LastWrite, 0), .. Starts];
        return [.. all.SelectMany(static each => each.Encode())];
    }

    public bool Contradicts(CommittedTerms other) => Lacks(other.Last) || Lacks(other.LastWrite)
        || other.Lacks(Last) || other.Lacks(LastWrite) || other.Starts.Any(Lacks);

    /// <summary>Whether a log with this outline cannot have the entry.</summary>
    private bool Lacks(EntryId entry) => Exclude(Last, entry) || Exclude(LastWrite, entry) || Starts.Any(
        start => Exclude(start.First, entry) || (entry.Term == start.First.Term && entry.Index < start.First.Index));

    private bool Lacks(TermStart start) =>
        Starts.Any(own => own.First.Term == start.First.Term ? own != start : Exclude(own.First, start.First));
}
