using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Compacts periodically, but only revisions that the observer has seen.</summary>
internal sealed class Compactor(
    int number, IReadOnlyList<MemberCalls> members, Recorder recorder, ChangeObserver observer)
{
    private const int RevisionsKept = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken stopping)
    {
        for (int round = 0; !stopping.IsCancellationRequested; round++)
        {
            await Task.Delay(Interval, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (observer.Seen > RevisionsKept)
            {
                Call call = recorder.Begin(number, new Operation.Compact(observer.Seen - RevisionsKept));
                if (await members[round % members.Count].CallAsync(call.Request, Timeout) is { } result)
                {
                    recorder.Complete(call, result);
                }
            }
        }
    }
}
