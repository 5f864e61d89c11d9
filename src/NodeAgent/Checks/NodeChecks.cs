using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Base.Tasks;
using Keelson.Client;
using Keelson.Network;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Workers;

namespace Keelson.NodeAgent.Checks;

/// <summary>Tries on request what the pods of this node need (docs/formats/checks.md).</summary>
/// <param name="network">Null if the node provides no part of the network.</param>
internal sealed class NodeChecks(AgentContext agent, PodWorkers workers, NodeNetwork? network) : IAsyncDisposable
{
    private const int HttpPort = 80;
    private const int HttpsPort = 443;

    private readonly SharedPost _post = new(agent, network);
    private readonly OutsideChecks _outside = new(network, agent.Time);
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Callers share a trial that is under way, so a runtime that hangs gets only one.</summary>
    private SharedWork<string?> Trial => LazyInitializer.EnsureInitialized(ref field, () => new(
        () => new TrialPod(agent).FindErrorAsync(network?.ReadOwnPlugin() is not null, _stop.Token),
        TimeSpan.Zero,
        agent.Time));

    private ClusterNames? Names => DnsSettings.NamesOf(agent.Settings);

    private IPEndPoint? Api => FindAddress(agent.Services?.Find("default", "kubernetes"), HttpsPort);

    /// <summary>Null for an unknown path.</summary>
    /// <exception cref="IOException">The runtime does not respond, or the agent is stopping.</exception>
    public async Task<byte[]?> RespondAsync(string path, CancellationToken cancellation)
    {
        try
        {
            CheckPage? page = path.Split('/') switch
            {
                [CheckPages.Root, CheckPages.Begin, var id] => await BeginAsync(id, cancellation),
                [CheckPages.Root, CheckPages.Run, var id, .. var echoes] => await RunAsync(id, echoes, cancellation),
                [CheckPages.Root, CheckPages.Follow, var id, var name, var text]
                    when IPText.TryParseEndPoint(text, out IPEndPoint? service) =>
                    await FollowAsync(id, name, service, cancellation),
                [CheckPages.Root, CheckPages.End, var id] => await EndAsync(id, cancellation),
                [CheckPages.Root, CheckPages.Sandbox] => await TryPodAsync(cancellation),
                [CheckPages.Root, CheckPages.Pods] => new([], [], await new PodCensus(agent, cancellation).ListAsync()),
                _ => null,
            };
            return page is null ? null : CheckPages.Write(page);
        }
        catch (RuntimeException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _post.DisposeAsync();
        // A runtime may keep a sandbox whose start is cancelled. The agent's next start removes it.
        await Trial.Latest.WaitAtMost(CheckPages.Patience / 3, agent.Time);
        await _stop.CancelAsync();
        _stop.Dispose();
    }

    private static IPEndPoint? FindAddress(Service? service, int port) =>
        IPText.TryParse(service?.Spec.ClusterIP ?? "", out IPAddress? address)
        && service!.Spec.Ports?.Exists(each => each.Port == port) == true
            ? new IPEndPoint(address, port)
            : null;

    private static bool IsSuspicious(CheckResult result) =>
        result is { Outcome: CheckOutcome.Failed } or { Kind: CheckKinds.Exit, Outcome: CheckOutcome.Skipped };

    private static Task<CheckResult> Skip(string kind, string reason) =>
        Task.FromResult(CheckResult.Skip(kind, reason));

    private static Task<CheckResult> ResolveAsync(PodCalls calls, ClusterNames names, IPEndPoint api) =>
        calls.ResolveAsync(names.Server, names.OfService("default", "kubernetes"), api.Address);

    private async Task<CheckPage> TryPodAsync(CancellationToken cancellation)
    {
        var pod = new TrialPod(agent);
        CheckResult result = await TrySandboxAsync(cancellation);
        return CheckPage.Of([result, .. pod.TryFolders(), .. IsSuspicious(result) ? pod.FindShortages() : []]);
    }

    private async Task<CheckResult> TrySandboxAsync(CancellationToken cancellation)
    {
        try
        {
            string? error = await Trial.GetAsync(cancellation).WaitAsync(CheckPages.Patience, agent.Time, cancellation);
            return CheckResult.Of(CheckKinds.Sandbox, "", agent.FindNetworkObstacle() ?? error);
        }
        catch (TimeoutException)
        {
            return CheckResult.Of(
                CheckKinds.Sandbox, "", $"the container runtime made none in {CheckPages.Patience.TotalSeconds} s");
        }
    }

    private async Task<CheckPage> BeginAsync(string id, CancellationToken cancellation)
    {
        CheckPost post = await _post.UseAsync(id).WaitAsync(cancellation);
        return new CheckPage([], [.. post.Echoes.Select(static echo => $"{echo}")], []);
    }

    private async Task<CheckPage> EndAsync(string id, CancellationToken cancellation)
    {
        await _post.EndAsync(id).WaitAsync(cancellation);
        return CheckPage.Of();
    }

    private async Task<CheckPage> RunAsync(string id, string[] echoes, CancellationToken cancellation)
    {
        CheckPost post = await _post.UseAsync(id).WaitAsync(cancellation);
        if (post.Obstacle is { Outcome: CheckOutcome.Failed } failure)
        {
            return CheckPage.Of(failure);
        }

        var calls = new PodCalls(post.Open, agent.Time, cancellation);
        IPEndPoint[] peers =
        [
            .. from echo in echoes
               let peer = IPText.TryParseEndPoint(echo, out IPEndPoint? parsed) ? parsed : null
               where peer is not null && post.Echoes.Any(own => own.AddressFamily == peer.AddressFamily)
               select peer,
        ];
        AddressFamily[] families = [.. post.Echoes.Select(static own => own.AddressFamily)];
        Task<CheckResult[]> resolvers = _outside.TryResolversAsync(cancellation);
        CheckResult[][] groups = await Task.WhenAll(
            Task.WhenAll([.. CallServices(calls), .. CallIngress(calls)]),
            Task.WhenAll([.. peers.Select(calls.ExchangeAsync), .. peers.Select(calls.SendDatagramsAsync)]),
            ResolveAsFormerlyAsync(calls, cancellation),
            _outside.TryExitAsync(calls, families),
            network is { HasServices: true } && post.Echoes is [var first, ..]
                ? new ServiceCensus(agent, network, calls).RunAsync(first.Address.Family, cancellation)
                : Task.FromResult<CheckResult[]>([]),
            post.Obstacle is { } obstacle
                ? Task.FromResult<CheckResult[]>([obstacle])
                : new PodCensus(agent, cancellation).FindSilentAsync(workers.Find));
        CheckResult[] results = [.. groups.SelectMany(static group => group)];
        CheckResult[] suspects = Array.Exists(results, IsSuspicious)
            ? await new NetworkSuspects(agent, cancellation)
                .FindAsync([.. post.Echoes.Concat(peers).Select(static echo => echo.Address)])
            : [];
        return CheckPage.Of(
            [.. results, .. _outside.FindLostRoutes(families), .. await resolvers, .. ListTokenKeys(), .. suspects]);
    }

    /// <summary>For each key that has signed a token of a running pod, one such pod.</summary>
    private IEnumerable<CheckResult> ListTokenKeys() =>
        from each in agent.TokenKeys
        let pod = workers.Find(each.Key)
        where pod is { Status.Phase: "Running", Metadata.DeletionTimestamp: null }
        group $"{ObjectKey.Of(pod)}" by each.Value into same
        select new CheckResult(CheckKinds.TokenKey, CheckOutcome.Passed, same.Key, same.Min(StringComparer.Ordinal)!);

    /// <summary>Uses a Service that a master has just created for this check.</summary>
    private async Task<CheckPage> FollowAsync(
        string id, string name, IPEndPoint service, CancellationToken cancellation)
    {
        CheckPost post = await _post.UseAsync(id).WaitAsync(cancellation);
        if (network is not { HasServices: true } || !post.Echoes.Any(own => own.AddressFamily == service.AddressFamily))
        {
            return CheckPage.Of();
        }

        var calls = new PodCalls(post.Open, agent.Time, cancellation);
        CheckResult call = await calls.AwaitServiceAsync(service);

        // The name comes second, because a name server in a pod would remember that it was unknown.
        return call.Outcome == CheckOutcome.Passed && Names is { } names
            ? CheckPage.Of(call, await calls.AwaitNameAsync(
                names.Server, names.OfService(WellKnown.CheckNamespace, name), service.Address))
            : CheckPage.Of(call);
    }

    private Task<CheckResult>[] CallServices(PodCalls calls)
    {
        if (Api is not { } api)
        {
            return [Task.FromResult(CheckResult.Of(CheckKinds.Service, "default/kubernetes", "it does not exist"))];
        }

        return
        [
            Names is { } names
                ? ResolveAsync(calls, names, api)
                : Skip(CheckKinds.Dns, "pods get no name server of the cluster"),
            network is { HasServices: true }
                ? calls.CallApiAsync(api)
                : Skip(CheckKinds.Service, "Keelson does not provide them"),
        ];
    }

    /// <summary>A running pod keeps the name server and the domain that the node had when the pod started.</summary>
    private async Task<CheckResult[]> ResolveAsFormerlyAsync(PodCalls calls, CancellationToken cancellation) =>
        Api is not { } api ? [] : await Task.WhenAll(
            (await new PodCensus(agent, cancellation).ListSandboxesAsync())
                .Where(static sandbox => sandbox.IsReady).Select(static sandbox => sandbox.Names)
                .OfType<ClusterNames>().Where(former => former != Names).Distinct()
                .Select(async former =>
                    await ResolveAsync(calls, former, api) with { Kind = CheckKinds.FormerDns, Target = $"{former}" }));

    /// <summary>Calls the controller's Service, and this machine's port if a pod of the controller has that.</summary>
    private IEnumerable<Task<CheckResult>> CallIngress(PodCalls calls)
    {
        Service? service = agent.Services?.Find(WellKnown.IngressNamespace, WellKnown.IngressService);
        if (network is not { HasServices: true } || FindAddress(service, HttpPort) is not { } address)
        {
            yield break;
        }

        yield return calls.CallIngressAsync(address);
        bool hasPort = workers.List().Any(static worker =>
            worker.Pod is { Metadata: { Namespace: WellKnown.IngressNamespace, DeletionTimestamp: null } } pod
            && PodAddresses.PortsOf(pod).Any(static port => port.HostPort == HttpPort));
        if (hasPort && Addresses.ParseAll(agent.Addresses).FirstOrDefault() is { } own)
        {
            yield return calls.CallIngressAsync(new IPEndPoint(own, HttpPort));
        }
    }
}
