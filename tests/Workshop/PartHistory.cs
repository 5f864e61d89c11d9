using System.Collections.Immutable;
using Keelson.Store;

namespace Keelson.Workshop;

/// <summary>
/// The model: the parts at each revision, from the store's own changes. It checks each write as it is added.
/// </summary>
internal sealed class PartHistory
{
    public const string Root = "shop/";
    public const string Parts = Root + "parts/";

    /// <summary>Each transaction creates an item here, whose revision is that of its commit.</summary>
    public const string Commits = Root + "commits/";

    private readonly List<long> _revisions = [0];
    private readonly List<ImmutableSortedDictionary<string, StoredPart>> _states =
        [ImmutableSortedDictionary.Create<string, StoredPart>(StringComparer.Ordinal)];

    private readonly Dictionary<string, long> _commits = [];

    /// <param name="changes">All below <see cref="Root"/>, in their order.</param>
    public PartHistory(IEnumerable<WatchChange> changes)
    {
        foreach (IGrouping<long, WatchChange> revision in changes.GroupBy(each => each.KeyValue.ModRevision.Value))
        {
            Add(revision.Key, revision);
        }
    }

    public static void Require(bool holds, Func<string> otherwise)
    {
        if (!holds)
        {
            throw new ModelViolationException(otherwise());
        }
    }

    public ImmutableSortedDictionary<string, StoredPart> At(long revision) => _states[PlaceOf(revision)];

    /// <summary>The states that a call may have seen.</summary>
    public IEnumerable<ImmutableSortedDictionary<string, StoredPart>> During(long began, long ended) =>
        _states[PlaceOf(began)..(PlaceOf(ended) + 1)];

    /// <summary>0 if it has not been committed.</summary>
    public long CommitOf(string transaction) => _commits.GetValueOrDefault(transaction);

    private static void CheckWrite(StoredPart? before, StoredPart after, IEnumerable<StoredPart> all)
    {
        Stamp stamp = after.Value.Stamp;
        if (stamp.Id == before?.Value.Stamp.Id)
        {
            Require(
                after == before with { Version = 2, Modified = after.Modified } && before.Version == 1,
                () => $"a migration has made {after} of {before}");
            return;
        }

        Require(
            after.Version == (stamp.Edition == Edition.Third ? 2 : 1) && !(before?.Version > after.Version),
            () => $"the wrong version: {after} has replaced {before}");
        Require(
            stamp.Parent is null || stamp.Parent == (before?.Value.Stamp.Id ?? ""),
            () => $"a lost update: {after} has replaced {before}");
        Require(
            stamp.Edition > Edition.First || after.Value.Note == before?.Value.Note,
            () => $"an unknown member was not kept: {after} has replaced {before}");
        if (stamp.Edition != Edition.Plain && after.Value.Number is { } number && number != before?.Value.Number)
        {
            // A program without the index can take a number at any time, also between the check and the write.
            StoredPart? rival = all.FirstOrDefault(other => other.Name != after.Name && other.Value.Number == number
                && (other.Value.Stamp.Edition != Edition.Plain || other.Modified <= stamp.Began));
            Require(rival is null, () => $"a unique key twice: {after} beside {rival}");
        }
    }

    private int PlaceOf(long revision) => _revisions.BinarySearch(revision) is var at && at >= 0 ? at : ~at - 1;

    private void Add(long revision, IEnumerable<WatchChange> changes)
    {
        ImmutableSortedDictionary<string, StoredPart> before = _states[^1], after = before;
        List<StoredPart> written = [];
        foreach ((KeyValue stored, bool isDelete, _) in changes)
        {
            string key = stored.Key.ToString();
            if (key.StartsWith(Commits, StringComparison.Ordinal))
            {
                Require(_commits.TryAdd(key[Commits.Length..], revision), () => $"{key} was committed twice");
            }
            else if (isDelete)
            {
                after = after.Remove(key[Parts.Length..]);
            }
            else
            {
                written.Add(StoredPart.Read(key[Parts.Length..], stored));
                after = after.SetItem(written[^1].Name, written[^1]);
            }
        }

        written.ForEach(part => CheckWrite(before.GetValueOrDefault(part.Name), part, after.Values));
        _revisions.Add(revision);
        _states.Add(after);
    }
}
