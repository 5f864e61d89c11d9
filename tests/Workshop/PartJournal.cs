using System.Collections.Concurrent;

namespace Keelson.Workshop;

/// <summary>Keeps what all programs have observed, until the history is there to compare it with.</summary>
/// <param name="now">The revision of all completed writes.</param>
internal sealed class PartJournal(Func<ValueTask<long>> now)
{
    private readonly ConcurrentQueue<(string Kind, Action<PartHistory> Check)> _checks = [];
    private int _ids;

    /// <summary>Whether the calls must stay in one thread and in virtual time.</summary>
    public bool IsSimulated { get; init; }

    /// <summary>From then on, the earlier editions may be shut out.</summary>
    public bool HasBegunMigration { get; set; }

    /// <summary>How many observations of each kind have been checked.</summary>
    public SortedDictionary<string, int> Checked { get; } = new(StringComparer.Ordinal);

    public ValueTask<long> NowAsync() => now();

    public async ValueTask<Stamp> StampAsync(Edition edition) =>
        new($"{edition}-{Interlocked.Increment(ref _ids)}", edition, await now());

    public void Add(string kind, Action<PartHistory> check) => _checks.Enqueue((kind, check));

    /// <exception cref="ModelViolationException">An observation does not fit the history.</exception>
    public void Check(PartHistory history)
    {
        while (_checks.TryDequeue(out (string Kind, Action<PartHistory> Check) next))
        {
            next.Check(history);
            Checked[next.Kind] = Checked.GetValueOrDefault(next.Kind) + 1;
        }
    }

    public override string ToString() => string.Join(", ", Checked.Select(static each => $"{each.Value} {each.Key}"));
}
