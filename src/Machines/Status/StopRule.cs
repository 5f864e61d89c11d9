namespace Keelson.Machines.Status;

/// <summary>May a machine stop now? The status, upgrades and <c>keelson leave</c> all ask here.</summary>
internal static class StopRule
{
    /// <param name="member">The machine's store member; null if it has none.</param>
    /// <param name="leaves">Whether the member is removed, so that fewer votes make a majority.</param>
    public static StopVerdict Judge(StoreFacts store, StoreMemberFacts? member, bool leaves = false)
    {
        if (store.IsExternal || member is not { IsLearner: false })
        {
            return new StopVerdict(KeepsMajority: true, []);
        }

        StoreMemberFacts[] others = [.. store.Members.Where(each => !each.IsLearner && !ReferenceEquals(each, member))];
        StoreMemberFacts[] counting = Array.FindAll(others, static other => other.Counts);
        int voters = leaves ? others.Length : others.Length + 1;

        // A leader needs a connection of its own with each of its voters.
        bool keepsMajority = counting.Any(leader => counting.Count(other => !other.IsCutFrom(leader)) > voters / 2);
        return new StopVerdict(
            keepsMajority,
            keepsMajority ? [] : Array.FindAll(others, other => !other.Counts || counting.Any(other.IsCutFrom)));
    }

    /// <summary>Over an external store, a master has no vote, but the API needs one that runs.</summary>
    public static StopVerdict JudgeMaster(StoreFacts store, string name) => new(
        KeepsMajority: store.Masters?.Any(master => master.Key != name && master.Value is not null) != false, []);
}

/// <param name="KeepsMajority">Whether writes go on without the machine.</param>
/// <param name="Awaited">
/// The members that have to be back first. With fewer than three voters there may be none, and writes pause anyway.
/// </param>
internal sealed record StopVerdict(bool KeepsMajority, IReadOnlyList<StoreMemberFacts> Awaited)
{
    public string DescribeAwaited() => string.Join("; ", Awaited.Select(static member =>
        $"{member.Name} ({member.Error?.Text ?? member.Doubt ?? "it has no connection with another member"})"));
}
