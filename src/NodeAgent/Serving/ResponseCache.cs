using System.Collections.Concurrent;
using Keelson.NodeAgent.Clocks;

namespace Keelson.NodeAgent.Serving;

/// <summary>Caches the API server's responses until their TTL ends, so that not every request needs a call.</summary>
internal sealed class ResponseCache<T>(SteadyClock clock)
{
    private const int CountMax = 1000;

    private readonly ConcurrentDictionary<string, (T Response, DateTimeOffset End)> _known =
        new(StringComparer.Ordinal);

    public async Task<T> GetAsync(string key, Func<Task<T>> fetch, Func<T, TimeSpan> ttlOf)
    {
        if (_known.TryGetValue(key, out (T Response, DateTimeOffset End) known) && clock.Now < known.End)
        {
            return known.Response;
        }

        T response = await fetch();
        if (_known.Count >= CountMax)
        {
            _known.Clear();
        }

        _known[key] = (response, clock.Now + ttlOf(response));
        return response;
    }
}
