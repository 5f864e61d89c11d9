using Keelson.Client.Metrics;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Cri;

/// <summary>Finds out what has changed by comparing lists (kubernetes, pkg/kubelet/pleg/generic.go).</summary>
internal sealed class Relist(IContainerRuntime runtime, TimeProvider time)
{
    /// <summary>Sandboxes rarely end by themselves, and these lists are much of what an idle node does.</summary>
    private const int RoundsPerSandboxList = 5;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    public RuntimeMetrics? Metrics { get; init; }

    public async Task RunAsync(Action<string> changed, CancellationToken cancellation)
    {
        HashSet<ListedState> containers = [];
        HashSet<ListedState> sandboxes = [];
        for (long round = 0; ; round++)
        {
            long start = time.GetTimestamp();
            HashSet<string> pods = [];
            containers = Compare(containers, pods, (await runtime.ListContainersAsync("", cancellation))
                .Select(static container => new ListedState(container.Id, container.PodUid, container.State)));
            if (pods.Count > 0 || round % RoundsPerSandboxList == 0)
            {
                sandboxes =
                    Compare(sandboxes, pods, (await runtime.ListPodSandboxAsync("", cancellation)).Select(ItemOf));
            }

            foreach (string pod in pods)
            {
                changed(pod);
            }

            Metrics?.Relists.Record(time.GetElapsedTime(start));
            await Task.Delay(Period, time, cancellation);
            Metrics?.RelistIntervals.Record(time.GetElapsedTime(start));
        }
    }

    private static ListedState ItemOf(RuntimeSandbox sandbox) =>
        new(sandbox.Id, sandbox.Pod.Uid, sandbox.IsReady ? ContainerRunState.Running : ContainerRunState.Exited);

    /// <summary>Adds the pods whose items differ, and returns the set that replaces <paramref name="known"/>.</summary>
    private static HashSet<ListedState> Compare(
        HashSet<ListedState> known, HashSet<string> pods, IEnumerable<ListedState> listed)
    {
        HashSet<ListedState> now = [.. listed];
        known.SymmetricExceptWith(now);
        pods.UnionWith(known.Select(static item => item.PodUid));
        return now;
    }

    private sealed record ListedState(string Id, string PodUid, ContainerRunState State);
}
