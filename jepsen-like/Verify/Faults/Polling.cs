using Keelson.Client;

namespace Keelson.Chaos.Faults;

/// <summary>Calls and polls servers that may be down or slow.</summary>
internal static class Polling
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether the exception is one that a client must expect from a faulty server.</summary>
    public static bool IsExpected(Exception exception) =>
        exception is ApiException or HttpRequestException or IOException or OperationCanceledException;

    /// <summary>The default if the call fails, or takes too long.</summary>
    public static async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T>> call, TimeSpan? limit = null)
    {
        using var timeout = new CancellationTokenSource(limit ?? RequestTimeout);
        try
        {
            return await call(timeout.Token);
        }
        catch (Exception exception) when (IsExpected(exception))
        {
            return default;
        }
    }

    /// <exception cref="TimeoutException">The condition did not become true in time.</exception>
    public static async Task UntilAsync(
        string goal,
        Func<CancellationToken, Task<bool>> condition,
        TimeSpan? limit = null,
        CancellationToken stopping = default)
    {
        TimeSpan patience = limit ?? WaitTimeout;
        using var timeout = new CancellationTokenSource(patience);
        string failure = "";
        while (true)
        {
            using var attempt = new CancellationTokenSource(RequestTimeout);
            try
            {
                if (await condition(attempt.Token))
                {
                    return;
                }
            }
            catch (Exception exception) when (IsExpected(exception))
            {
                failure = $"; the last error: {exception.Message}";
            }

            if (timeout.IsCancellationRequested)
            {
                throw new TimeoutException($"waited {patience.TotalSeconds} s in vain until {goal}{failure}");
            }

            await Task.Delay(PollInterval, stopping);
        }
    }

    /// <summary>Sleeps; returns false if the run was stopped.</summary>
    public static async Task<bool> SleepAsync(TimeSpan time, CancellationToken stopping)
    {
        await Task.Delay(time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stopping.IsCancellationRequested;
    }
}
