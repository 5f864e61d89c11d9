using Keelson.Chaos.Checking;

namespace Keelson.Chaos.Kubernetes;

/// <summary>
/// Gives each call a linearization point among the changes: one at which its response is correct, and not before that
/// of any call that ended before it began. Versions fix the order of the changes, so the earliest such point is always
/// the best, and no search is needed.
/// </summary>
internal sealed class RealTimeOrder(ChangeOrder order)
{
    private readonly PriorityQueue<(ObjectCall Call, long Place), TimeSpan> _open = new();

    /// <summary>The latest linearization point of any finished call, and that call.</summary>
    private (ObjectCall? Call, long Place) _floor;

    public IEnumerable<Anomaly> Check(IEnumerable<ObjectCall> calls)
    {
        foreach (ObjectCall call in calls.OrderBy(static call => call.Began))
        {
            while (_open.TryPeek(out (ObjectCall Call, long Place) next, out TimeSpan ended) && ended < call.Began)
            {
                _open.Dequeue();
                if (next.Place > _floor.Place)
                {
                    _floor = next;
                }
            }

            if (Linearize(call) is { } anomaly)
            {
                yield return anomaly;
            }
        }
    }

    private static bool Fits(ObjectCall call, SeenObject? state) => call.Outcome switch
    {
        ObjectOutcome.NotFound => state is null,
        ObjectOutcome.AlreadyExists => state is not null,
        ObjectOutcome.Conflict => state is not null && state.Version != call.Expected,
        _ => state == call.Objects[0],
    };

    private Anomaly? Linearize(ObjectCall call)
    {
        if (order.EffectOf(call) is { } version)
        {
            return version > _floor.Place ? Accept(call, version)
                : TooOld(call, "a write is ordered before what was finished before it began");
        }

        return call switch
        {
            { Outcome: ObjectOutcome.Unknown } => null,
            { MayHaveWritten: true } => new Anomaly(
                Guarantee.NothingLost, call.Ended, "an acknowledged write is not among the changes", [$"{call}"]),
            { Verb: ObjectVerb.List } => LinearizeList(call),
            _ => LinearizeRead(call),
        };
    }

    private Anomaly? LinearizeList(ObjectCall call)
    {
        SeenObject[] expected = [.. order.AllAt(call.Version)];
        return !expected.SequenceEqual(call.Objects) ? new Anomaly(
                Guarantee.Linearizable,
                call.Ended,
                "a list is not the state at its version",
                [$"{call}", $"expected: {string.Join(", ", expected.AsEnumerable())}"])
            : call.Version < _floor.Place ? TooOld(call, "a list is older than what was finished before it began")
            : Accept(call, order.LastUpTo(call.Version));
    }

    /// <summary>A refused write also counts as a read of the object.</summary>
    private Anomaly? LinearizeRead(ObjectCall call)
    {
        IEnumerable<long> points = order.After(_floor.Place, call.Name).Select(static change => change.Version)
            .TakeWhile(version => order.CauseOf(version) is not { } cause || cause.Began <= call.Ended)
            .Prepend(_floor.Place);
        foreach (long point in points)
        {
            if (Fits(call, order.StateAt(call.Name, point)))
            {
                return Accept(call, point);
            }
        }

        return TooOld(call, "an answer was right at no moment of its call");
    }

    private Anomaly? Accept(ObjectCall call, long point)
    {
        if (call.Outcome != ObjectOutcome.Unknown)
        {
            _open.Enqueue((call, point), call.Ended);
        }

        return null;
    }

    private Anomaly TooOld(ObjectCall call, string summary)
    {
        string state = call.Verb == ObjectVerb.List ? string.Join(", ", order.AllAt(_floor.Place))
            : order.StateAt(call.Name, _floor.Place)?.ToString() ?? $"no {call.Name}";
        return new Anomaly(
            Guarantee.Linearizable,
            call.Ended,
            summary,
            [$"{call}", $"finished before: {_floor.Call}", $"the state then, at version {_floor.Place}: {state}"]);
    }
}
