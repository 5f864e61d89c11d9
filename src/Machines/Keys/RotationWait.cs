using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting;

namespace Keelson.Machines.Keys;

/// <summary>Waits for a step of a rotation, says for what, and repeats what fails for a moment.</summary>
internal sealed record RotationWait(HostContext Context, TimeSpan Timeout, CancellationToken Stop)
{
    private static readonly TimeSpan ProgressPeriod = TimeSpan.FromSeconds(5);

    /// <summary>What the error of a step that takes too long says about the rotation.</summary>
    public string Outcome { get; init; } = "The cluster works. Repeat this command to continue";

    /// <param name="findAwaited">Null once the step is done.</param>
    /// <exception cref="IOException">The wait takes too long.</exception>
    public async Task UntilAsync(Func<Task<string?>> findAwaited)
    {
        long started = Context.Time.GetTimestamp();
        TimeSpan next = ProgressPeriod;
        while (await TryAsync(findAwaited) is { } awaited)
        {
            TimeSpan elapsed = Context.Time.GetElapsedTime(started);
            if (elapsed > Timeout)
            {
                throw new IOException($"still waiting for {awaited}\n{Outcome}");
            }

            if (elapsed >= next)
            {
                await Context.Output.WriteLineAsync($"  waiting for {awaited}");
                next = elapsed + (2 * ProgressPeriod);
            }

            TimeSpan pause = elapsed < ProgressPeriod ? RetryDelays.UntilReady : RetryDelays.AfterFailure;
            await Task.Delay(pause, Context.Time, Stop);
        }
    }

    /// <summary>The work must be safe to repeat.</summary>
    public Task DoAsync(Func<Task> work) => UntilAsync(async () =>
    {
        await work();
        return null;
    });

    private static async Task<string?> TryAsync(Func<Task<string?>> findAwaited)
    {
        try
        {
            return await findAwaited();
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            return $"the cluster: {exception.Message}";
        }
    }
}
