using System.Net;
using System.Net.Sockets;
using Keelson.Base;
using Keelson.Base.Codec;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Network.Netlink;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;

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
        RuntimeSandbox[] sandboxes = await ListSandboxesAsync();
        ILookup<string, RunningContainer> containers = (await agent.Runtime.ListContainersAsync("", cancellation))
            .Where(static each => each.IsRunning)
            .ToLookup(static each => each.PodUid, static each => new RunningContainer(each.Name, each.Id));
        return await Task.WhenAll(
            from sandbox in sandboxes
            where sandbox.IsReady || containers.Contains(sandbox.Pod.Uid)
            group sandbox by sandbox.Pod.Uid into same
            select DescribeAsync(same.MaxBy(static each => each.Attempt)!, [.. containers[same.Key]]));
    }

    /// <summary>Without those of other agents.</summary>
    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<RuntimeSandbox[]> ListSandboxesAsync()
    {
        IReadOnlyList<RuntimeSandbox> all = await agent.Runtime.ListPodSandboxAsync("", cancellation);
        HashSet<string>? own = agent.Settings.KeepsFiles
            ? [.. PodFolder.All(agent.Settings.DataDirectory).Select(static folder => folder.Uid)]
            : null;
        return [.. all.Where(sandbox => own?.Contains(sandbox.Pod.Uid) ?? sandbox.Pod.Uid != TrialSandbox.Uid)];
    }

    /// <summary>The pods of Keelson's own network that do not answer their node. Policies do not apply to it.</summary>
    /// <param name="findPod">By its UID.</param>
    /// <exception cref="RuntimeException">The runtime does not respond.</exception>
    public async Task<CheckResult[]> FindSilentAsync(Func<string, Pod?> findPod)
    {
        CheckResult[] first = await KnockOnAllAsync(findPod);
        if (!Array.Exists(first, static result => result.Outcome == CheckOutcome.Failed))
        {
            return first;
        }

        // A pod loses its network shortly before the runtime says that it has stopped.
        await Task.Delay(RetryDelays.AfterFailure, agent.Time, cancellation);
        return [.. first.Intersect(await KnockOnAllAsync(findPod))];
    }

    /// <summary>Such a pod may have routes of its own, as VPN clients do.</summary>
    private static bool MayChangeItsNetwork(Pod pod) => ContainerRules.AllOf(pod.Spec).Any(static container =>
        container.SecurityContext is { } rights && (rights.Privileged == true
            || (rights.Capabilities?.Add ?? []).Any(static name => name.ToUpperInvariant() is "NET_ADMIN" or "ALL")));

    private async Task<RunningPod> DescribeAsync(RuntimeSandbox listed, RunningContainer[] containers)
    {
        RuntimeSandbox? sandbox = await agent.Runtime.PodSandboxStatusAsync(listed.Id, cancellation);
        IReadOnlyList<string> addresses = sandbox is { IsReady: true } ? sandbox.Addresses : [];
        return new RunningPod(listed.Pod.Uid, $"{listed.Pod.Namespace}/{listed.Pod.Name}", addresses, containers);
    }

    private async Task<CheckResult[]> KnockOnAllAsync(Func<string, Pod?> findPod)
    {
        RunningPod[] pods = await ListAsync();
        (HashSet<IPNetwork> routes, IPAddress[] sources) = ReadKernel();
        CheckResult[] all = await Task.WhenAll(
            from pod in pods
            where pod.Addresses.Count > 0
            let address = IPText.Parse(pod.Addresses[0])
            select routes.Contains(PodRanges.Only(address))
                ? KnockAsync(pod.Name, address, sources, findPod(pod.Uid))
                : Task.FromResult(CheckResult.Of(CheckKinds.Pod, pod.Name, "the node has no route to the pod")));
        return Array.FindAll(all, static result => result.Outcome != CheckOutcome.Passed);
    }

    /// <summary>A pod answers the node's own addresses by its default route, so these test that too.</summary>
    private (HashSet<IPNetwork> Routes, IPAddress[] Sources) ReadKernel()
    {
        using var kernel = new KernelNetwork();
        IEnumerable<IPAddress> present =
            from each in kernel.Addresses.List() where !IPAddress.IsLoopback(each.Address) select each.Address;
        return (
            [.. kernel.Routes.List().Select(static route => route.Destination)],
            [.. Addresses.ParseAll(agent.Addresses).Intersect(present)]);
    }

    private async Task<CheckResult> KnockAsync(string name, IPAddress address, IPAddress[] sources, Pod? pod)
    {
        var port = new IPEndPoint(address, UnusedPort);
        IPAddress? source = Array.Find(sources, own => own.AddressFamily == address.AddressFamily);
        Task<Knock> fromGateway = Knock.AtAsync(port, KnockTimeout, agent.Time);
        Knock knock = await Knock.AtAsync(port, KnockTimeout, agent.Time, source);
        if (knock.Code != SocketError.TimedOut)
        {
            return CheckResult.Of(CheckKinds.Pod, name, knock.IsAnswered ? null : knock.Text);
        }

        // Silence proves nothing, unless the same port answers over the link, which needs no default route.
        return (await fromGateway).IsAnswered && pod is not null && !MayChangeItsNetwork(pod)
            ? CheckResult.Of(CheckKinds.Pod, name, "it answers only its gateway, as without a default route")
            : new CheckResult(CheckKinds.Pod, CheckOutcome.Skipped, name, "a firewall drops the check's packets");
    }
}
