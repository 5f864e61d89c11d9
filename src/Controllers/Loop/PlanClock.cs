using System.Collections.Concurrent;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>Gives each plan its <see cref="Moment"/>, with the timestamps that the previous plan looked up.</summary>
internal sealed class PlanClock(TimeProvider time)
{
    private readonly long _startedAt = time.GetTimestamp();

    /// <summary>The plan for a deleted object looks up no timestamps, which frees its entry.</summary>
    private readonly ConcurrentDictionary<ObjectKey, IReadOnlyDictionary<DateTimeOffset, TimeSpan>> _known = new();

    public Plan PlanFor(IController controller, ObjectKey key)
    {
        var now = new Moment(time.GetUtcNow(), time.GetElapsedTime(_startedAt), _known.GetValueOrDefault(key));
        Plan plan = controller.PlanFor(key, now);
        if (now.Queried is { } asked)
        {
            _known[key] = asked;
        }
        else
        {
            _known.TryRemove(key, out _);
        }

        return plan;
    }
}
