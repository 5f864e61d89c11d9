using System.Collections.Immutable;
using Keelson.Store;

namespace Keelson.Workshop;

/// <summary>
/// A random transaction. It is serializable if the model, which makes the same steps alone just before the commit's
/// revision, reads the same and ends with the parts of that revision.
/// </summary>
internal sealed class PartTransaction<T>(PartShelf<T> shelf, PartJournal journal, Stamp stamp)
    where T : class
{
    /// <summary>A store takes one condition for each item that was read, and only so many.</summary>
    private const int ReadMax = 25;

    private const int StepsMax = 4;

    /// <summary>What the last attempt has read, each with the model's way to read it.</summary>
    private readonly List<(string What, string Found, Func<IEnumerable<StoredPart>, string> Expect)> _reads = [];

    /// <summary>Its writes, each with the number of reads before it. The part is null for a deletion.</summary>
    private readonly List<(int Reads, string Name, Part? Value)> _writes = [];

    private long _attemptBegan;

    public async Task RunAsync(PartDraws draws)
    {
        bool isReadOnly = draws.Below(5) == 0;
        Func<CollectionTransaction, Task>[] steps =
        [
            .. Enumerable.Range(0, 1 + draws.Below(StepsMax))
                .Select(_ => isReadOnly || draws.Below(2) == 0 ? DrawRead(draws) : DrawWrite(draws)),
        ];
        async Task WorkAsync(CollectionTransaction transaction)
        {
            _reads.Clear();
            _writes.Clear();
            _attemptBegan = await journal.NowAsync();
            foreach (Func<CollectionTransaction, Task> step in steps)
            {
                await step(transaction);
            }

            if (!isReadOnly)
            {
                transaction.Create(shelf.Store.GetCollection<int>(PartHistory.Commits), stamp.Id, _writes.Count);
            }
        }

        try
        {
            // Later attempts pause in real time.
            await shelf.Store.TransactAsync(WorkAsync, attempts: journal.IsSimulated ? 1 : int.MaxValue);
        }
        catch (UniqueIndexException refusal) when (_writes.Exists(write => write.Name == refusal.Existing))
        {
            // The rival is in this transaction, so the history cannot explain the refusal.
            return;
        }
        catch (ArgumentException refusal) when (shelf.Edition <= Edition.First)
        {
            long refused = await journal.NowAsync();
            journal.Add("doubtful moves", history => PartHistory.Require(
                history.CommitOf(stamp.Id) == 0 && history.During(stamp.Began, refused).Any(MayMoveANote),
                () => $"a refusal without a reason in {stamp} up to {refused}: {refusal}"));
            return;
        }

        long ended = await journal.NowAsync();
        journal.Add(isReadOnly ? "snapshots" : "commits", isReadOnly ? history => CheckReads(history, ended) : Check);
    }

    private Func<CollectionTransaction, Task> DrawRead(PartDraws draws)
    {
        PartQuery query = draws.DrawQuery(shelf.Edition);
        query = query with { Taken = query.Taken ?? ReadMax };
        IEnumerable<StoredPart> Answer(IEnumerable<StoredPart> parts) => query.Answer(parts, shelf.Edition);
        return draws.Below(4) == 0
            ? async transaction => _reads.Add(
                ($"count {query}", $"{await shelf.Ask(query).Count(transaction)}", all => $"{Answer(all).Count()}"))
            : async transaction => _reads.Add(
                ($"{query}", shelf.Format(await shelf.Ask(query).List(transaction)), all => shelf.Format(Answer(all))));
    }

    private Func<CollectionTransaction, Task> DrawWrite(PartDraws draws)
    {
        (string name, int kind, Func<Part?, Part> change) = (draws.DrawName(), draws.Below(5), draws.DrawChange(stamp));
        return async transaction =>
        {
            if (kind == 0)
            {
                transaction.Delete(shelf.Parts, name);
                _writes.Add((_reads.Count, name, null));
                return;
            }

            if (_writes.Exists(write => write is (_, var deleted, null) && deleted == name))
            {
                // That would be a new item, without the former's unknown members. The history shows only a put.
                return;
            }

            CollectionItem<T>? old = kind == 1 ? null : await transaction.FindAsync(shelf.Parts, name);
            if (kind != 1)
            {
                _reads.Add((
                    name,
                    shelf.Format(old is null ? [] : [old]),
                    all => shelf.Format(all.Where(part => part.Name == name))));
            }

            Part value = change(old is null ? null : shelf.Show(old.Value)) with { Stamp = stamp };
            transaction.Put(shelf.Parts, name, shelf.Make(value));
            _writes.Add((_reads.Count, name, value));
        };
    }

    /// <summary>Whether it deletes a part, which may have a note (even a null one), and creates another.</summary>
    private bool MayMoveANote(IReadOnlyDictionary<string, StoredPart> parts) =>
        _writes.Exists(write => write.Value is null && parts.ContainsKey(write.Name))
        && _writes.Exists(write => write.Value is not null && !parts.ContainsKey(write.Name));

    private void CheckReads(PartHistory history, long ended) => PartHistory.Require(
        history.During(stamp.Began, ended).Any(parts => FindDifference(parts) is null),
        () => $"no revision has all that {stamp} has read: {FindDifference(history.At(ended))}");

    private void Check(PartHistory history)
    {
        long commit = history.CommitOf(stamp.Id);
        PartHistory.Require(commit > stamp.Began, () => $"a lost commit: {stamp}");
        ImmutableSortedDictionary<string, StoredPart> before = history.At(commit - 1);

        // A write without any index shows in the entries only after a repair, so it can enter a range unnoticed.
        bool hasPlainRival = shelf.Edition != Edition.Plain && before.Values.Any(
            part => part.Value.Stamp.Edition == Edition.Plain && part.Modified > _attemptBegan);
        PartHistory.Require(
            FindDifference(before) is null
                || (hasPlainRival && history.During(_attemptBegan, commit - 1).Any(at => FindDifference(at) is null)),
            () => $"not serializable: {stamp} at {commit} has read {FindDifference(before)}");
        string expected = shelf.Format(Apply(before, int.MaxValue));
        string found = shelf.Format(history.At(commit).Values);
        PartHistory.Require(found == expected, () => $"{stamp} has left at {commit}\n{found}\ninstead of\n{expected}");
    }

    private string? FindDifference(ImmutableSortedDictionary<string, StoredPart> parts) => _reads
        .Select((read, at) => (read.What, read.Found, Expected: read.Expect(Apply(parts, reads: at))))
        .Where(static read => read.Found != read.Expected)
        .Select(static read => $"{read.What}:\n{read.Found}\ninstead of\n{read.Expected}")
        .FirstOrDefault();

    /// <summary>The parts as the transaction sees them after so many reads.</summary>
    private IEnumerable<StoredPart> Apply(ImmutableSortedDictionary<string, StoredPart> parts, int reads)
    {
        foreach ((_, string name, Part? value) in _writes.Where(write => write.Reads <= reads))
        {
            parts = value is null ? parts.Remove(name) : parts.SetItem(name, new(name, value, 0, default, default));
        }

        return parts.Values;
    }
}
