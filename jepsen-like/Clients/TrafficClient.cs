namespace Keelson.Chaos.Clients;

/// <summary>A client with one call at a time, which switches to another member when it gets no response.</summary>
internal sealed class TrafficClient(int number, IReadOnlyList<MemberCalls> members, Recorder recorder, int seed)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Delay = TimeSpan.FromMilliseconds(10);

    private readonly Traffic _traffic = new(number, seed);

    public async Task RunAsync(CancellationToken stopping)
    {
        int home = number;
        while (!stopping.IsCancellationRequested)
        {
            Call call = recorder.Begin(number, _traffic.Next());
            if (await members[home % members.Count].CallAsync(call.Request, Timeout) is { } result)
            {
                recorder.Complete(call, result);
                _traffic.Learn(result);
            }
            else
            {
                home++;
            }

            await Task.Delay(Delay, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
