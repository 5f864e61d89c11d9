using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.NodeAgent.Network.Proxy;

/// <summary>
/// When the pods and services changed whose new endpoints are not yet in the kernel (kubernetes,
/// pkg/proxy/endpointschangetracker.go). Each slice keeps its earliest time.
/// </summary>
/// <param name="began">Earlier changes have not waited for this proxy.</param>
internal sealed class PendingTriggers(DateTimeOffset began) : IObjectHandler<EndpointSlice>
{
    private readonly Lock _lock = new();
    private Dictionary<ObjectKey, DateTimeOffset> _pending = [];

    public void Added(EndpointSlice value)
    {
        if (DateTimeOffset.TryParse(TextOf(value), CultureInfo.InvariantCulture, out DateTimeOffset at) && at > began)
        {
            lock (_lock)
            {
                _pending.TryAdd(ObjectKey.Of(value), at);
            }
        }
    }

    public void Updated(EndpointSlice before, EndpointSlice after)
    {
        if (TextOf(before) != TextOf(after))
        {
            Added(after);
        }
    }

    public void Deleted(EndpointSlice last)
    {
        lock (_lock)
        {
            _pending.Remove(ObjectKey.Of(last));
        }
    }

    /// <summary>Takes the times of the changes that the next plan covers.</summary>
    public IEnumerable<DateTimeOffset> Take()
    {
        lock (_lock)
        {
            (Dictionary<ObjectKey, DateTimeOffset> taken, _pending) = (_pending, []);
            return taken.Values;
        }
    }

    private static string? TextOf(EndpointSlice slice) =>
        slice.Metadata.Annotations?.GetValueOrDefault(WellKnown.TriggerTimeAnnotation);
}
