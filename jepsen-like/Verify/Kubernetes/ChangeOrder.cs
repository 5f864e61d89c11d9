using Keelson.Chaos.Checking;
using Keelson.Client;

namespace Keelson.Chaos.Kubernetes;

/// <summary>
/// All changes reported by any response or event, in version order. No source is trusted more than another: each is
/// checked against this union.
/// </summary>
internal sealed class ChangeOrder
{
    private const string Unconditional = "a write was carried out although its condition did not hold";

    private readonly Dictionary<string, ObjectCall> _writes;
    private readonly ILookup<(string, long), ObjectCall> _deletions;
    private readonly Dictionary<long, (ObjectChange Change, object Source)> _observed = [];
    private readonly Dictionary<long, ObjectCall> _causes = [];
    private readonly Dictionary<ObjectCall, long> _effects = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<string, ObjectChange[]> _byName;
    private readonly ObjectChange[] _all;
    private readonly List<Anomaly> _anomalies = [];

    public ChangeOrder(RunHistory history)
    {
        _writes = history.Calls.Where(static call => call.Value.Length > 0).ToDictionary(static call => call.Value);
        _deletions = history.Calls.Where(static call => call is { Verb: ObjectVerb.Delete, MayHaveWritten: true })
            .ToLookup(static call => (call.Name, call.Expected));
        foreach (ObjectCall call in history.Calls)
        {
            Learn(call.Objects.Select(ChangeTo), call, call.Ended);
        }

        foreach (WatchSession watch in history.Watches)
        {
            Learn(watch.Events.Where(static change => change.Type != WatchEventType.Bookmark), watch, watch.Began);
        }

        _all = [.. _observed.Values.Select(static entry => entry.Change).OrderBy(static change => change.Version)];
        _byName = _all.GroupBy(static change => change.Object.Name)
            .ToDictionary(static group => group.Key, static group => group.ToArray());
        foreach (ObjectChange change in _all)
        {
            Explain(change, StateAt(change.Object.Name, change.Version - 1));
        }
    }

    /// <summary>Changes that contradict each other, or that no request explains.</summary>
    public IReadOnlyList<Anomaly> Anomalies => _anomalies;

    /// <summary>The changes after a version, of all objects or of one.</summary>
    public ArraySegment<ObjectChange> After(long version, string? name = null)
    {
        ObjectChange[] changes = name is null ? _all : _byName.GetValueOrDefault(name, []);
        return new ArraySegment<ObjectChange>(changes)[CountUpTo(changes, version)..];
    }

    /// <summary>The version of the last change up to this one; 0 if there is none.</summary>
    public long LastUpTo(long version) => CountUpTo(_all, version) is > 0 and var count ? _all[count - 1].Version : 0;

    /// <summary>Null if the object did not exist at the version.</summary>
    public SeenObject? StateAt(string name, long version)
    {
        ObjectChange[] changes = _byName.GetValueOrDefault(name, []);
        int count = CountUpTo(changes, version);
        return count > 0 && changes[count - 1] is { Type: not WatchEventType.Deleted } last ? last.Object : null;
    }

    public IEnumerable<SeenObject> AllAt(long version) =>
        _byName.Keys.Order(StringComparer.Ordinal).Select(name => StateAt(name, version)).OfType<SeenObject>();

    public ObjectCall? CauseOf(long version) => _causes.GetValueOrDefault(version);

    /// <summary>The version of the change that a call made; null if it made none.</summary>
    public long? EffectOf(ObjectCall call) => _effects.TryGetValue(call, out long version) ? version : null;

    /// <summary>Describes a change and the source that reported it.</summary>
    public string Describe(ObjectChange change) => $"{change}, known from {_observed[change.Version].Source}";

    private static int CountUpTo(ObjectChange[] changes, long version)
    {
        (int low, int high) = (0, changes.Length);
        while (low < high)
        {
            int middle = (low + high) / 2;
            (low, high) = changes[middle].Version <= version ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private ObjectChange ChangeTo(SeenObject seen) => new(
        _writes.GetValueOrDefault(seen.Value)?.Verb == ObjectVerb.Create
            ? WatchEventType.Added
            : WatchEventType.Modified,
        seen);

    private void Learn(IEnumerable<ObjectChange> changes, object source, TimeSpan at)
    {
        foreach (ObjectChange change in changes)
        {
            if (!_observed.TryAdd(change.Version, (change, source)) && _observed[change.Version].Change != change)
            {
                _anomalies.Add(new Anomaly(
                    Guarantee.Linearizable,
                    at,
                    $"two changes have the version {change.Version}",
                    [Describe(_observed[change.Version].Change), $"{change}, known from {source}"]));
            }
        }
    }

    private void Explain(ObjectChange change, SeenObject? before)
    {
        // If several calls deleted the same version, credit the acknowledged one, or else the earliest, which fits the
        // most orders.
        ObjectCall? cause = change.Type == WatchEventType.Deleted
            ? _deletions[(change.Object.Name, before?.Version ?? 0)]
                .MinBy(static call => (call.Outcome != ObjectOutcome.Done, call.Began))
            : _writes.GetValueOrDefault(change.Object.Value);
        string? fault =
            cause is null || cause.Name != change.Object.Name ? "nobody asked for a change"
            : !cause.MayHaveWritten ? "a write that was refused was carried out"
            : !_effects.TryAdd(cause, change.Version) ? "a write was carried out twice"
            : cause.Expected != (before?.Version ?? 0) ? Unconditional
            : (change.Type == WatchEventType.Deleted ? change.Object.Value != before?.Value
                : change != ChangeTo(change.Object)) ? "an event does not tell what happened"
            : null;
        if (cause is not null)
        {
            _causes[change.Version] = cause;
        }

        if (fault is not null)
        {
            _anomalies.Add(new Anomaly(
                fault == Unconditional ? Guarantee.Transactions : Guarantee.Linearizable,
                cause?.Began ?? TimeSpan.Zero,
                fault,
                [Describe(change), $"before it: {before?.ToString() ?? "no object"}", $"asked by: {cause}"]));
        }
    }
}
