using System.Text.Json;
using System.Threading.Channels;
using Keelson.Base;

namespace Keelson.Machines.Plans;

/// <summary>
/// Lets a machine follow its part of a plan. A master's notice only wakes it: what it does is in the order that it then
/// reads itself.
/// </summary>
internal sealed class OrderLoop(TimeProvider time)
{
    private static readonly ExponentialBackoff Retries =
        new(RetryDelays.UntilOthersAct, RetryDelays.AfterLastingFailure);

    /// <summary>If a release breaks its tunnels, a hidden node gets no notice that it should go back.</summary>
    private static readonly TimeSpan ReminderDelay = TimeSpan.FromMinutes(1);

    private readonly Channel<bool> _wake =
        Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private string? _noticed;
    private bool _hasNotice;

    /// <summary>Reads the order, and takes a step. False if it has to be called again soon.</summary>
    public required Func<CancellationToken, Task<bool>> Follow { get; init; }

    /// <summary>Is called after the last step. True while the machine takes part in a rollout.</summary>
    public required Func<bool> Rest { get; init; }

    /// <summary>Gets each error, and whether errors have lasted.</summary>
    public Action<string, bool> Failed { get; init; } = static (_, _) => { };

    public void Wake() => _wake.Writer.TryWrite(true);

    /// <param name="version">That of the plan.</param>
    public void Notify(string version)
    {
        if (Interlocked.Exchange(ref _noticed, version) != version)
        {
            Volatile.Write(ref _hasNotice, true);
            Wake();
        }
    }

    /// <summary>Whether a master has announced a new version of the plan since the last call.</summary>
    public bool TakeNotice() => Interlocked.Exchange(ref _hasNotice, false);

    public async Task RunAsync(CancellationToken stop)
    {
        TimeSpan never = Timeout.InfiniteTimeSpan;
        await using ITimer reminder = time.CreateTimer(_ => Wake(), null, never, never);
        while (await _wake.Reader.ReadAsync(stop))
        {
            for (TimeSpan delay = default; !await TryFollowAsync(delay, stop);)
            {
                delay = Retries.After(delay);
                await Task.Delay(delay, time, stop);
            }

            if (Rest())
            {
                reminder.Change(ReminderDelay, never);
            }
        }
    }

    private async Task<bool> TryFollowAsync(TimeSpan waited, CancellationToken stop)
    {
        try
        {
            return await Follow(stop);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            Failed(exception.Message, waited == Retries.Longest);
            return false;
        }
    }
}
