using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Caches expensive responses by the hash of the request, which may be a token. Concurrent requests with the same key
/// share one lookup (apiserver, pkg/authentication/token/cache).
/// </summary>
/// <param name="classify">Whether a response is positive, and how long it holds.</param>
internal sealed class ReviewCache<T>(TimeProvider time, Func<T, (bool IsYes, TimeSpan Life)> classify)
{
    /// <summary>
    /// Upstream's size, for each of the two caches. Anyone can cause refusals, so they must not evict accepted reviews.
    /// </summary>
    public const int ResponsesMax = 8192;

    /// <summary>
    /// Limit of shared lookups, which go on if their client disconnects. Lookups beyond it are cancelled with their
    /// client.
    /// </summary>
    private const int SharedMax = 1024;

    private readonly ConcurrentDictionary<string, CachedReview> _accepted = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, CachedReview> _refused = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TaskCompletionSource<T>> _shared = new(StringComparer.Ordinal);

    /// <param name="request">All that the response depends on.</param>
    /// <param name="ask">Gets the response, and must end by itself.</param>
    public async ValueTask<T> GetAsync(
        byte[] request, Func<CancellationToken, Task<T>> ask, CancellationToken cancellation)
    {
        string key = Convert.ToBase64String(SHA256.HashData(request));
        if ((Find(_accepted, key) ?? Find(_refused, key)) is { } known)
        {
            return known.Response;
        }

        if (_shared.Count >= SharedMax)
        {
            return Store(key, await ask(cancellation));
        }

        var own = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<T> first = _shared.GetOrAdd(key, own);
        if (first == own)
        {
            _ = ShareAsync(key, own, ask);
        }

        return await first.Task.WaitAsync(cancellation);
    }

    private CachedReview? Find(ConcurrentDictionary<string, CachedReview> responses, string key) =>
        responses.TryGetValue(key, out CachedReview? entry) && time.GetElapsedTime(entry.At) < entry.Ttl
            ? entry
            : null;

    private async Task ShareAsync(string key, TaskCompletionSource<T> waiting, Func<CancellationToken, Task<T>> ask)
    {
        try
        {
            T response = Store(key, await ask(CancellationToken.None));
            _shared.TryRemove(key, out _);
            waiting.SetResult(response);
        }
        catch (Exception exception)
        {
            _shared.TryRemove(key, out _);
            waiting.SetException(exception);
        }
    }

    private T Store(string key, T response)
    {
        (bool isYes, TimeSpan ttl) = classify(response);
        if (ttl > TimeSpan.Zero)
        {
            ConcurrentDictionary<string, CachedReview> responses = isYes ? _accepted : _refused;
            if (responses.Count >= ResponsesMax)
            {
                responses.Clear();
            }

            responses[key] = new CachedReview(response, time.GetTimestamp(), ttl);
        }

        return response;
    }

    private sealed record CachedReview(T Response, long At, TimeSpan Ttl);
}
