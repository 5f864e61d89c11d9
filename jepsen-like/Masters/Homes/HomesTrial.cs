using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Clients;
using Keelson.Chaos.Masters.Machines;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>
/// Proves that every master reaches nodes behind NATs, and that their pods reach each other unread. Then measures how
/// long that is interrupted when NATs forget and masters die.
/// </summary>
internal sealed class HomesTrial(Testbed testbed, RunClock clock, Kubectl kubectl)
{
    private readonly ProbePods _probes = new(testbed, kubectl);
    private readonly RecoveryTimer _timer = new(testbed, clock);
    private Pod[] _pods = [];

    /// <summary>The nodes that may send UDP, without which there is no pod network.</summary>
    private string[] _connected = [];

    private TestMachine[] Masters => [.. testbed.Masters.Select(static master => master.Machine)];

    /// <param name="rounds">
    /// How often each fault happens to each master. With none, there is one fault of each kind, and no node behind a
    /// load balancer or a proxy.
    /// </param>
    public async Task<bool> RunAsync(int rounds)
    {
        _connected = [.. testbed.Runtimes.Select(static runtime => runtime.Name)];
        using NarrowWays? narrow = rounds > 0 ? new NarrowWays(testbed) : null;
        TestMachine? balanced = narrow is null ? null : await narrow.JoinAsync();
        await DeployAsync();
        await AwaitAllAsync();
        if (balanced is not null)
        {
            await new NodeCalls(kubectl, Masters[0], PodOn(balanced)).AwaitApiServiceAsync();
        }

        await RequireNoPayloadAsync();
        await (rounds == 0 ? RunEachFaultOnceAsync() : RunRoundsAsync(rounds));
        testbed.Servers.ToList().ForEach(static server => server.RequireRunning());
        await _probes.RemoveAsync();
        return true;
    }

    private async Task DeployAsync()
    {
        await _probes.CreateAsync();
        // A pod needs its namespace's account, which a controller makes.
        await Polling.UntilAsync("the namespace has its account", async cancellation => await testbed.Masters[0].Api
            .FindAsync<ServiceAccount>(ProbePods.NamespaceName, "default", cancellation) is not null);
        kubectl.Run(
            Masters[0],
            ["create", "--validate=false", .. testbed.AtHome.Select(node => $"-f={ExtensionPods.Write(node.Name)}")]);
        await Polling.UntilAsync(
            "each node has a probe pod", async _ => (_pods = await _probes.FindReadyAsync() ?? []).Length > 0);
    }

    private IEnumerable<NodeCalls> CallsThrough(IEnumerable<TestMachine> masters) =>
        from master in masters
        from node in testbed.AtHome
        select new NodeCalls(kubectl, master, PodOn(node));

    private Pod PodOn(TestMachine node) => _pods.Single(pod => pod.Spec.NodeName == node.Name);

    private async Task AwaitAllAsync()
    {
        await Task.WhenAll(CallsThrough(Masters).Select(static calls => calls.AwaitMainAsync()));
        await Task.WhenAll(CallsThrough(Masters).Select(static calls => calls.AwaitOthersAsync()));
        await AwaitTrafficAsync();
        clock.Log($"each master reaches {string.Join(", ", testbed.AtHome.Select(static node => node.Name))}");
    }

    private Task AwaitTrafficAsync() => Polling.UntilAsync("the pods reach each other", async _ =>
    {
        // A pod has a new address after its node's reboot.
        _pods = await _probes.FindReadyAsync() ?? _pods;
        Pod[] pods = [.. _pods.Where(pod => _connected.Contains(pod.Spec.NodeName))];
        return await _probes.FindInTrafficAsync(Masters[0], pods) is { } problem
            ? throw new IOException(problem)
            : true;
    });

    /// <summary>As a control, a capture inside the first home must show what the public one must not.</summary>
    private async Task RequireNoPayloadAsync()
    {
        string payload = ProbePods.GreetingOf(testbed.AtHome[1].Name);
        using var outside = new Tcpdump([], testbed.Network.Bridge);
        using var inside = new Tcpdump(testbed.AtHome[0].Runtime!.CommandPrefix, "any");
        await Task.WhenAll(outside.WaitUntilListeningAsync(), inside.WaitUntilListeningAsync());
        await AwaitTrafficAsync();
        bool isPublic = (await outside.StopAsync()).Contains(ProbePods.GreetingOf(""), StringComparison.Ordinal);
        bool isInside = (await inside.StopAsync()).Contains(payload, StringComparison.Ordinal);
        // WireGuard's data messages begin with a 4 and three zeros (its paper, 5.4.6).
        (int sealedCount, int bareCount) = (outside.Count("udp[8:4] = 0x04000000"), outside.Count("net 10.244.0.0/16"));
        string found = $"the public network carried {sealedCount} packets of WireGuard, {bareCount} with a pod's "
            + $"address and {(isPublic ? "the" : "no")} payload; the node saw {(isInside ? "the" : "no")} payload";
        if (isPublic || !isInside || sealedCount == 0 || bareCount > 0)
        {
            throw new InvalidOperationException($"expected the payload only inside WireGuard, but {found}");
        }

        clock.Log(found);
    }

    private async Task RunEachFaultOnceAsync()
    {
        await ForgetAsync(isSilent: false);
        await ForgetAsync(isSilent: true);
        await LoseAsync(Masters[0], isSilent: true);
    }

    private async Task RunRoundsAsync(int rounds)
    {
        foreach (TestMachine master in Enumerable.Repeat(Masters, rounds).SelectMany(static masters => masters))
        {
            await MeasureAsync("none", Masters);
            foreach (bool isSilent in (bool[])[false, true])
            {
                await ForgetAsync(isSilent);
                await LoseAsync(master, isSilent);
            }
        }

        _timer.PrintSummary();
    }

    private Task ForgetAsync(bool isSilent)
    {
        testbed.AtHome.ToList().ForEach(node => node.Home!.Forget(isSilent));
        return MeasureAsync(isSilent ? "NATs forget, and drop" : "NATs forget, and reset", Masters);
    }

    /// <param name="isSilent">Whether its link goes down first, so that no connection is closed.</param>
    private async Task LoseAsync(TestMachine master, bool isSilent)
    {
        clock.Log($"{master.Name} is lost");
        if (isSilent)
        {
            master.TurnOff();
        }
        else
        {
            master.Server.Kill();
        }

        await MeasureAsync(isSilent ? "a master loses power" : "a master is killed", [.. Masters.Except([master])]);
        if (isSilent)
        {
            await master.TurnOnAsync();
        }
        else
        {
            master.Server.Start();
        }

        await testbed.WaitForMastersAsync();
        await AwaitAllAsync();
    }

    private async Task MeasureAsync(string fault, TestMachine[] masters)
    {
        await _timer.MeasureAsync(
            fault,
            [.. testbed.Masters.Where(master => masters.Contains(master.Machine))],
            [.. testbed.AtHome.Select(PodOn)]);
        await Task.WhenAll(CallsThrough(masters).Select(static calls => calls.AwaitMainAsync()));
    }
}
