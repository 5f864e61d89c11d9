using Keelson.Client;
using Keelson.NodeAgent.Runtime;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>Asks servers that may be down or slow.</summary>
internal static class Patience
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookPause = TimeSpan.FromMilliseconds(50);

    /// <summary>Whether it is what a client has to expect of a server.</summary>
    public static bool IsUsual(Exception exception) =>
        exception is ApiException or HttpRequestException or IOException or OperationCanceledException
            or RuntimeException;

    /// <summary>The default if the call fails, or takes too long.</summary>
    public static async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T>> call, TimeSpan? limit = null)
    {
        using var late = new CancellationTokenSource(limit ?? AnswerMax);
        try
        {
            return await call(late.Token);
        }
        catch (Exception exception) when (IsUsual(exception))
        {
            return default;
        }
    }

    /// <exception cref="TimeoutException">It does not come about.</exception>
    public static async Task UntilAsync(string goal, Func<CancellationToken, Task<bool>> look)
    {
        using var late = new CancellationTokenSource(WaitMax);
        while (!await TryAsync(look))
        {
            if (late.IsCancellationRequested)
            {
                throw new TimeoutException($"waited {WaitMax.TotalSeconds} s in vain until {goal}");
            }

            await Task.Delay(LookPause);
        }
    }

    /// <summary>Pauses, and says whether to go on.</summary>
    public static async Task<bool> RestAsync(TimeSpan time, CancellationToken stopping)
    {
        await Task.Delay(time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !stopping.IsCancellationRequested;
    }
}
