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

    public static CommittedTerms Read(ReadOnlySpan<byte> bytes)
    {
        var all = new TermStart[bytes.Length / TermStart.Bytes];
        for (int number = 0; number < all.Length; number++)
        {
            all[number] = TermStart.Read(bytes[(number * TermStart.Bytes)..]);
        }

        return all.Length == 0 ? None : new CommittedTerms(all[0].First, all[1..]);
    }

    /// <summary>Whether no log can have both entries, because terms never decrease along a log.</summary>
    public static bool Exclude(EntryId one, EntryId other) => one.Index.Value > 0 && other.Index.Value > 0
        && ((one.Index <= other.Index && one.Term > other.Term) || (other.Index <= one.Index && other.Term > one.Term));

    public byte[] Encode() => [.. Starts.Prepend(new TermStart(Last, 0)).SelectMany(static start => start.Encode())];

    public bool Contradicts(CommittedTerms other) =>
        Exclude(Last, other.Last) || Starts.Any(other.Contradicts) || other.Starts.Any(Contradicts);

    private bool Contradicts(TermStart start) => Exclude(Last, start.First)
        || (Last.Term == start.First.Term && Last.Index < start.First.Index)
        || Starts.Any(own => own.First.Term == start.First.Term ? own != start : Exclude(own.First, start.First));
}
