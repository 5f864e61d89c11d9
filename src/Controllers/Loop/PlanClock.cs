using System.Collections.Concurrent;
using Keelson.Controllers.Plans;

namespace Keelson.Controllers.Loop;

/// <summary>Gives each plan its <see cref="Moment"/>, which knows the dates that the plan before asked about.</summary>
internal sealed class PlanClock(TimeProvider time)
{
    private readonly long _began = time.GetTimestamp();

    /// <summary>The plan for an object that is gone asks about nothing, and so frees the entry.</summary>
    private readonly ConcurrentDictionary<ObjectKey, IReadOnlyDictionary<DateTimeOffset, TimeSpan>> _known = new();

    public Plan Ask(IController controller, ObjectKey key)
    {
        var now = new Moment(time.GetUtcNow(), time.GetElapsedTime(_began), _known.GetValueOrDefault(key));
        Plan plan = controller.PlanFor(key, now);
        if (now.Asked is { } asked)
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
