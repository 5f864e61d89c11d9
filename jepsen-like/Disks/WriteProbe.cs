using System.Diagnostics;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Servers;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Disks;

/// <summary>Keeps writing through one member, to see for how long that is impossible.</summary>
internal static class WriteProbe
{
    private const int Client = -3;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the longest time without an acknowledgement.</summary>
    public static async Task<TimeSpan> RunAsync(Member member, Recorder recorder, CancellationToken stopping)
    {
        using var calls = new MemberCalls(member.Plan, hasStaleReads: false);
        var silence = Stopwatch.StartNew();
        TimeSpan longest = TimeSpan.Zero;
        while (!stopping.IsCancellationRequested)
        {
            Call put = recorder.Begin(Client, new Operation.Put($"probe/{member.Plan.Name}", $"{Guid.NewGuid():N}"));
            if (await calls.CallAsync(put.Request, Timeout) is { } result)
            {
                recorder.Complete(put, result);
            }

            if (silence.Elapsed > longest)
            {
                longest = silence.Elapsed;
            }

            if (put.Succeeded)
            {
                silence.Restart();
            }

            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return longest;
    }
}
