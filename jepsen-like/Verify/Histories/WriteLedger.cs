using System.Collections.Concurrent;
using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Histories;

/// <summary>The acknowledged writes of a history, and the judgement of what became of them.</summary>
internal sealed class WriteLedger
{
    private readonly ConcurrentQueue<LedgerEntry> _entries = new();
    private readonly List<(Func<LedgerEntry, bool> Covers, bool ReusesRevisions)> _waivers = [];
    private readonly HashSet<string> _lost = [];
    private readonly HashSet<string> _overwritten = [];
    private readonly HashSet<string> _named = [];

    public int Count => _entries.Count;

    /// <summary>Any thread.</summary>
    public void Add(LedgerEntry entry) => _entries.Enqueue(entry);

    /// <summary>Lets the next audit miss these writes. Those that it finds must stay from then on.</summary>
    /// <param name="reusesRevisions">Whether their generation goes on, as when disks are set back.</param>
    public void GiveUp(Func<LedgerEntry, bool> covers, bool reusesRevisions = false) =>
        _waivers.Add((covers, reusesRevisions));

    /// <summary>The writes of two groups have no common order: their revisions repeat, or go back.</summary>
    /// <exception cref="VerdictException">Those of one generation have none.</exception>
    public void RequireOneGroup()
    {
        foreach (IGrouping<string?, Call> generation in _entries
            .Where(entry => entry.Generation is not null && !_overwritten.Contains(entry.Key) && !MayBeReused(entry))
            .GroupBy(static entry => entry.Generation, static entry => entry.Call))
        {
            var findings = new Findings();
            new StoreChecker([.. generation], [], first: 1, isSubset: false).Check(findings, isOnlyCompactor: true);
            if (findings.Anomalies is [var first, ..])
            {
                throw new VerdictException(Verdict.TwoGroups, $"in generation {generation.Key}, {first}");
            }
        }
    }

    /// <param name="began">The members' keys were read after this time.</param>
    /// <exception cref="VerdictException">A write is gone that was not given up, or only some have it.</exception>
    public void Audit(TimeSpan began, IReadOnlyDictionary<string, HashSet<string>> members)
    {
        foreach (LedgerEntry entry in _entries.Where(entry => entry.Call.Returned < began.Ticks))
        {
            string[] lacking = [.. members.Keys.Where(name => !members[name].Contains(entry.Key))];
            if (lacking.Length == 0 || _lost.Contains(entry.Key))
            {
                continue;
            }

            if (lacking.Length < members.Count || !_waivers.Exists(waiver => waiver.Covers(entry)))
            {
                throw new VerdictException(Verdict.LostWrite, $"gone at {string.Join(", ", lacking)}: {entry.Call}");
            }

            _lost.Add(entry.Key);
            if (MayBeReused(entry))
            {
                _overwritten.Add(entry.Key);
            }
        }

        _waivers.Clear();
    }

    /// <summary>The lost writes that one of these volumes had, and that no member has named yet.</summary>
    public LedgerEntry[] FindUnnamed(IReadOnlyCollection<Guid> volumes) =>
        [.. _entries.Where(each => _lost.Contains(each.Key) && !_named.Contains(each.Key))
            .Where(each => volumes.Contains(each.Volume))];

    /// <param name="kept">The keys in what members have set aside whose metric names a loss.</param>
    /// <exception cref="VerdictException">One of these volumes had a lost write that is not among them.</exception>
    public void RequireNamed(IReadOnlyCollection<Guid> volumes, IReadOnlySet<string> kept)
    {
        _named.UnionWith(FindUnnamed(volumes).Select(static entry => entry.Key).Where(kept.Contains));
        if (FindUnnamed(volumes) is [var first, ..] all)
        {
            throw new VerdictException(
                Verdict.UnnamedLoss,
                $"the members that name a loss keep {kept.Count} keys, but not {all.Length} such as {first.Call}");
        }
    }

    private bool MayBeReused(LedgerEntry entry) =>
        _waivers.Exists(waiver => waiver.ReusesRevisions && waiver.Covers(entry));
}
