using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace Keelson.ApiServer.Authentication;

/// <summary>
/// Caches expensive answers by the hash of the question, which may be a token. Concurrent requests with the same
/// question share one lookup (apiserver, pkg/authentication/token/cache).
/// </summary>
/// <param name="time">The clock.</param>
/// <param name="classify">Whether an answer is a yes, and how long it holds.</param>
internal sealed class AnswerCache<T>(TimeProvider time, Func<T, (bool IsYes, TimeSpan Life)> classify)
{
    /// <summary>
    /// Upstream's size, for each of the two caches. Anyone can cause refusals, so they must not evict accepted answers.
    /// </summary>
    public const int AnswersMax = 8192;

    /// <summary>
    /// Limit of shared lookups, which go on if their client disconnects. Lookups beyond it are cancelled with their
    /// client.
    /// </summary>
    private const int SharedMax = 1024;

    private readonly ConcurrentDictionary<string, CachedAnswer> _accepted = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, CachedAnswer> _refused = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, TaskCompletionSource<T>> _shared = new(StringComparer.Ordinal);

    /// <param name="question">All that the answer depends on.</param>
    /// <param name="ask">Gets the answer, and must end by itself.</param>
    /// <param name="cancellation">Cancels the wait.</param>
    public async ValueTask<T> GetAsync(
        byte[] question, Func<CancellationToken, Task<T>> ask, CancellationToken cancellation)
    {
        string key = Convert.ToBase64String(SHA256.HashData(question));
        if ((Find(_accepted, key) ?? Find(_refused, key)) is { } known)
        {
            return known.Answer;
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

    private CachedAnswer? Find(ConcurrentDictionary<string, CachedAnswer> answers, string key) =>
        answers.TryGetValue(key, out CachedAnswer? entry) && time.GetElapsedTime(entry.At) < entry.Ttl ? entry : null;

    private async Task ShareAsync(string key, TaskCompletionSource<T> waiting, Func<CancellationToken, Task<T>> ask)
    {
        try
        {
            T answer = Store(key, await ask(CancellationToken.None));
            _shared.TryRemove(key, out _);
            waiting.SetResult(answer);
        }
        catch (Exception exception)
        {
            _shared.TryRemove(key, out _);
            waiting.SetException(exception);
        }
    }

    private T Store(string key, T answer)
    {
        (bool isYes, TimeSpan ttl) = classify(answer);
        if (ttl > TimeSpan.Zero)
        {
            ConcurrentDictionary<string, CachedAnswer> answers = isYes ? _accepted : _refused;
            if (answers.Count >= AnswersMax)
            {
                answers.Clear();
            }

            answers[key] = new CachedAnswer(answer, time.GetTimestamp(), ttl);
        }

        return answer;
    }

    private sealed record CachedAnswer(T Answer, long At, TimeSpan Ttl);
}
