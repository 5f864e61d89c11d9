using Keelson.Base.Tasks;
using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.NodeAgent.Runtime;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>
/// Measures how long after a fault masters reach nodes again, and pods each other. It starts no kubectl, since dozens
/// of them would measure the processors.
/// </summary>
internal sealed class RecoveryTimer(Testbed testbed, RunClock clock)
{
    private static readonly TimeSpan AttemptPeriod = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ExecTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly List<(string Fault, string Way, double Seconds)> _times = [];

    /// <param name="masters">Those that still run.</param>
    /// <param name="pods">The probe pods in homes. The first two are those whose traffic is timed.</param>
    /// <exception cref="TimeoutException">Something does not work again.</exception>
    public async Task MeasureAsync(string fault, MasterMachine[] masters, Pod[] pods)
    {
        TimeSpan began = clock.Now;
        async Task<string> TimeAsync(string way, IEnumerable<Task> attempts)
        {
            await Task.WhenAll(attempts);
            double seconds = (clock.Now - began).TotalSeconds;
            lock (_times)
            {
                _times.Add((fault, way, seconds));
            }

            return string.Create(CultureInfo.InvariantCulture, $"{way} {seconds:0.0} s");
        }

        string[] times = await Task.WhenAll(
        [
            .. pods.Select(pod => TimeAsync(
                $"logs of {pod.Spec.NodeName}", masters.Select(master => AwaitLogsAsync(master, pod)))),
            // Only one calls: a call of the other would itself open a new way through its NAT.
            TimeAsync("pods", [AwaitTrafficAsync(pods[0], pods[1])]),
        ]);
        clock.Log($"{fault}: {string.Join(", ", times)}");
    }

    /// <summary>Logs the median and the longest time for each fault.</summary>
    public void PrintSummary()
    {
        foreach (var fault in _times.GroupBy(static time => time.Fault))
        {
            IEnumerable<string> ways =
                from way in fault.GroupBy(static time => time.Way, static time => time.Seconds)
                orderby way.Key
                let all = way.Order().ToArray()
                select string.Create(
                    CultureInfo.InvariantCulture, $"{way.Key} {all[all.Length / 2]:0.0} s, at most {all[^1]:0.0} s");
            clock.Log($"{fault.Key}: {string.Join("; ", ways)}");
        }
    }

    private Task AwaitLogsAsync(MasterMachine master, Pod pod) => AwaitAsync(
        $"{master.Name} has the logs of {pod.Metadata.Name}",
        pod,
        cancellation => master.ReadAsync(
            $"/api/v1/namespaces/{ProbePods.NamespaceName}/pods/{pod.Metadata.Name}/log", cancellation));

    /// <summary>The runtime is asked directly, so this does not wait for a tunnel.</summary>
    private Task AwaitTrafficAsync(Pod source, Pod target)
    {
        NodeRuntime runtime = testbed.Runtimes.Single(each => each.Name == source.Spec.NodeName);
        string container = source.Status.ContainerStatuses![0].ContainerID!.Split("//")[1];
        string[] command = ["busybox", "wget", "-qO-", $"{target.Status.PodIP}:{ProbePods.Port}/name"];
        return AwaitAsync($"{source.Metadata.Name} reaches {target.Metadata.Name}", target, async cancellation =>
        {
            ExecSyncResult result = await NodeRuntime.AskAsync(
                () => runtime.Cri.ExecSyncAsync(container, command, ExecTimeout, cancellation));
            return result.Output;
        });
    }

    /// <summary>Attempts overlap, so that one which hangs does not lengthen the time.</summary>
    private async Task AwaitAsync(string goal, Pod pod, Func<CancellationToken, Task<string>> fetch)
    {
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        async Task AttemptAsync()
        {
            if ((await Polling.TryAsync(fetch))?.Trim() == ProbePods.GreetingOf(pod.Spec.NodeName!))
            {
                answered.TrySetResult();
            }
        }

        List<Task> attempts = [];
        for (TimeSpan began = clock.Now; !answered.Task.IsCompleted;)
        {
            if (clock.Now - began > Patience)
            {
                await Task.WhenAll(attempts);
                throw new TimeoutException($"waited {Patience.TotalSeconds} s in vain until {goal}");
            }

            attempts.Add(AttemptAsync());
            await answered.Task.WaitAtMost(AttemptPeriod, TimeProvider.System);
        }
    }
}
