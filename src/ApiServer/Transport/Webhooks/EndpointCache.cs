using System.Collections.Concurrent;
using Keelson.Objects.ApiregistrationV1;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>
/// Briefly caches the endpoints of services, so that a busy webhook costs few reads. An empty result is not cached, so
/// a webhook is reached as soon as it is ready.
/// </summary>
internal sealed class EndpointCache(ServiceLookup lookup, TimeProvider time)
{
    /// <summary>The cache is cleared when it grows beyond this.</summary>
    private const int CachedMax = 1000;

    private static readonly TimeSpan AgeMax = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<(string, string, int?), (ResolvedService Places, long Since)> _known = new();

    /// <inheritdoc cref="ServiceLookup.FindAsync"/>
    public async ValueTask<ResolvedService?> FindAsync(ServiceReference wanted, CancellationToken cancellation)
    {
        if (_known.TryGetValue(KeyOf(wanted), out var known) && time.GetElapsedTime(known.Since) < AgeMax)
        {
            return known.Places;
        }

        ResolvedService? endpoints = await lookup.FindAsync(wanted, cancellation);
        if (_known.Count >= CachedMax)
        {
            _known.Clear();
        }

        if (endpoints is { Authorities.Count: > 0 })
        {
            _known[KeyOf(wanted)] = (endpoints, time.GetTimestamp());
        }

        return endpoints;
    }

    public void Forget(ServiceReference? wanted)
    {
        if (wanted is not null)
        {
            _known.TryRemove(KeyOf(wanted), out _);
        }
    }

    private static (string, string, int?) KeyOf(ServiceReference wanted) =>
        (wanted.Namespace, wanted.Name, wanted.Port);
}
