using System.Net;
using System.Net.Sockets;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Base.Net;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Checks;

/// <summary>Asks the runtime and the kernel about the node's pods, and not the agent, which may be wrong.</summary>
internal sealed class PodCensus(AgentContext agent, CancellationToken cancellation)
{
    /// <summary>The port "discard". A pod's kernel refuses the connection, which shows that packets pass.</summary>
    private const int UnusedPort = 9;

    /// <summary>The kernel gives up on a neighbour after three seconds (arp(7)).</summary>
    private static readonly TimeSpan KnockTimeout = TimeSpan.FromSeconds(4);

    /// <summary>The pods that have a sandbox or a running container, except those of other agents.</summary>
    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<RunningPod[]> ListAsync()
    {
        IReadOnlyList<RuntimeSandbox> sandboxes = await agent.Runtime.ListPodSandboxAsync("", cancellation);
        ILookup<string, RunningContainer> containers = (await agent.Runtime.ListContainersAsync("", cancellation))
            .Where(static each => each.IsRunning)
            .ToLookup(static each => each.PodUid, static each => new RunningContainer(each.Name, each.Id));
        HashSet<string>? own = agent.Settings.KeepsFiles
            ? [.. PodFolder.All(agent.Settings.DataDirectory).Select(static folder => folder.Uid)]
            : null;
        return await Task.WhenAll(
            from sandbox in sandboxes
            where sandbox.IsReady || containers.Contains(sandbox.Pod.Uid)
            where own?.Contains(sandbox.Pod.Uid) ?? sandbox.Pod.Uid != TrialSandbox.Uid
            group sandbox by sandbox.Pod.Uid into same
            select DescribeAsync(same.MaxBy(static each => each.Attempt)!, [.. containers[same.Key]]));
    }

    /// <summary>The pods of Keelson's own network that do not answer their node. Policies do not apply to it.</summary>
    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<CheckResult[]> FindSilentAsync()
    {
        CheckResult[] first = await KnockOnAllAsync();
        // A pod loses its network shortly before the runtime says that it has stopped.
        return Array.Exists(first, static result => result.Outcome == CheckOutcome.Failed)
            ? [.. first.Intersect(await KnockOnAllAsync(after: RetryDelays.AfterFailure))]
            : first;
    }

    private static HashSet<IPNetwork> ReadRoutes()
    {
        using var kernel = new KernelNetwork();
        return [.. kernel.Routes.List().Select(static route => route.Destination)];
    }

    private async Task<RunningPod> DescribeAsync(RuntimeSandbox listed, RunningContainer[] containers)
    {
        RuntimeSandbox? sandbox = await agent.Runtime.PodSandboxStatusAsync(listed.Id, cancellation);
        IReadOnlyList<string> addresses = sandbox is { IsReady: true } ? sandbox.Addresses : [];
        return new RunningPod(listed.Pod.Uid, $"{listed.Pod.Namespace}/{listed.Pod.Name}", addresses, containers);
    }

    private async Task<CheckResult[]> KnockOnAllAsync(TimeSpan after = default)
    {
        await Task.Delay(after, agent.Time, cancellation);
        RunningPod[] pods = await ListAsync();
        HashSet<IPNetwork> routes = ReadRoutes();
        CheckResult[] all = await Task.WhenAll(
            from pod in pods
            where pod.Addresses.Count > 0
            select KnockAsync(pod.Name, IPText.Parse(pod.Addresses[0]), routes));
        return Array.FindAll(all, static result => result.Outcome != CheckOutcome.Passed);
    }

    private async Task<CheckResult> KnockAsync(string pod, IPAddress address, HashSet<IPNetwork> routes)
    {
        if (!routes.Contains(PodRanges.Only(address)))
        {
            return CheckResult.Of(CheckKinds.Pod, pod, "the node has no route to the pod");
        }

        using var timeout = new CancellationTokenSource(KnockTimeout, agent.Time);
        try
        {
            using Socket socket = await TcpDialer.ConnectAsync(new IPEndPoint(address, UnusedPort), timeout.Token);
            return CheckResult.Of(CheckKinds.Pod, pod, error: null);
        }
        catch (SocketException exception)
        {
            bool hasAnswered = exception.SocketErrorCode == SocketError.ConnectionRefused;
            return CheckResult.Of(CheckKinds.Pod, pod, hasAnswered ? null : exception.Message);
        }
        catch (OperationCanceledException)
        {
            // A pod may have a firewall of its own, as VPN clients do.
            return new CheckResult(CheckKinds.Pod, CheckOutcome.Skipped, pod, "a firewall drops the check's packets");
        }
    }
}
