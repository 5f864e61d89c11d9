using System.Collections.Concurrent;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Services;

/// <summary>
/// Tracks the time of the change that triggered an endpoints update, so that users can measure how long it takes to
/// reach the proxies (kubernetes, staging/src/k8s.io/endpointslice/util/trigger_time_tracker.go).
/// </summary>
internal sealed class TriggerTimes
{
    private readonly ConcurrentDictionary<ObjectKey, Dictionary<string, DateTimeOffset>> _known = new();

    /// <summary>The earliest change since the last call; null if there is none.</summary>
    public DateTimeOffset? Next(Service service, IEnumerable<Pod> pods)
    {
        var key = ObjectKey.Of(service);
        Dictionary<string, DateTimeOffset> times = pods
            .Select(static pod => (pod.Metadata.Name, Time: ReadinessChange(pod)))
            .Where(static pod => pod.Time is not null)
            .ToDictionary(static pod => pod.Name, static pod => pod.Time!.Value, StringComparer.Ordinal);
        Dictionary<string, DateTimeOffset>? before = _known.GetValueOrDefault(key);
        _known[key] = times;
        return before is null
            ? service.Metadata.CreationTimestamp
            : times.Where(pod => !before.TryGetValue(pod.Key, out DateTimeOffset old) || pod.Value > old)
                .Min(static pod => (DateTimeOffset?)pod.Value);
    }

    public void Forget(ObjectKey service) => _known.TryRemove(service, out _);

    /// <summary>
    /// Annotates changed endpoints with the trigger time; without one, removes the previous annotation.
    /// </summary>
    public static void Note(ObjectMeta endpoints, DateTimeOffset? trigger)
    {
        if (trigger is { } time)
        {
            (endpoints.Annotations ??= [])[WellKnown.TriggerTimeAnnotation] =
                time.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", CultureInfo.InvariantCulture);
        }
        else
        {
            endpoints.Annotations?.Remove(WellKnown.TriggerTimeAnnotation);
        }
    }

    private static DateTimeOffset? ReadinessChange(Pod pod) =>
        pod.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.LastTransitionTime;
}
