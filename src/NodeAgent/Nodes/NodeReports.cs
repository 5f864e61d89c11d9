using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Csi;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Nodes;

/// <summary>
/// Registers a node and sends its heartbeats: a Lease every ten seconds, and its status every five minutes or when the
/// stored one differs (kubernetes, pkg/kubelet/apis/config/v1beta1/defaults.go).
/// </summary>
internal sealed class NodeReports(AgentContext agent, NodeDescription description)
{
    /// <summary>The kubelet tries as often (pkg/kubelet/kubelet.go: nodeStatusUpdateRetry).</summary>
    private const int ConflictsMax = 5;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan StatusPeriod = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RecoveryPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ShutdownReportTimeout = TimeSpan.FromSeconds(3);

    /// <summary>
    /// A restart of the runtime must not take the node's pods out of their services (kubernetes,
    /// pkg/kubelet/kubelet.go: maxWaitForContainerRuntime).
    /// </summary>
    private static readonly TimeSpan RuntimeSilenceMax = TimeSpan.FromSeconds(30);

    private readonly NodeLease _lease = new(agent);
    private readonly WakeSignal _wake = new(agent.Time, agent.Clock);
    private IReadOnlyList<RuntimeImage> _images = [];
    private DateTimeOffset _reportedAt;
    private DateTimeOffset _beatAt;
    private bool _awaitsRuntime;
    private string? _deletedUid;
    private (string Error, DateTimeOffset At)? _lastResponse;

    /// <summary>Called with the node as read at each heartbeat.</summary>
    public required Action<Node> OnNodeRead { get; init; }

    /// <summary>The fingerprint of the serving certificate, if that may be renewed.</summary>
    public Func<string>? Fingerprint { get; init; }

    /// <summary>Returns <see cref="NodeDescription.NetworkPlugins"/>.</summary>
    public Func<NodePlugins?> FindNetworkPlugins { get; init; } = static () => null;

    /// <summary>Returns <see cref="NodeDescription.Port"/>.</summary>
    public Func<int> FindPort { get; init; } = () => description.Port;

    /// <summary>Null if no other machine can have this node's credentials.</summary>
    public CopyGuard? Copies { get; init; }

    private NodeDescription Description => description with
    {
        Fingerprint = Fingerprint?.Invoke() ?? description.Fingerprint,
        NetworkPlugins = FindNetworkPlugins(),
    };

    /// <summary>Returns when the API server has the node with its status.</summary>
    /// <exception cref="ApiException">The API server refused it.</exception>
    public async Task RegisterAsync(CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                Node node = await CreateAsync(cancellation);
                await ReportAsync(node, await StatusOfAsync(node, cancellation), cancellation);
                await _lease.RenewAsync(node, cancellation);
                return;
            }
            catch (ApiException exception) when (exception.IsConflict)
            {
                // Controllers change new nodes at once, for example to give them addresses for pods.
            }
        }
    }

    /// <summary>
    /// For a start without a master: gives the agent the Node that it would register, which has no UID.
    /// </summary>
    /// <param name="labels">The labels that the Node had last; null if they are not known.</param>
    public async Task AssumeAsync(IReadOnlyDictionary<string, string>? labels, CancellationToken cancellation)
    {
        Node node = NodeObjects.New(agent.NodeName, Description with { Labels = labels ?? description.Labels });
        node.Status = await StatusOfAsync(node, cancellation);
        agent.Node.Latest = node;
    }

    public async Task RunAsync(CancellationToken cancellation)
    {
        // Jitter, so that nodes that started together do not report together.
        ulong hash = Hash64.Compute(System.Text.Encoding.UTF8.GetBytes(agent.NodeName));
        await WaitAsync(Period * ((hash % 1000) / 1000.0), cancellation);
        await using var watch = new ObjectWatches(agent.Client, agent.Time);
        for (int conflicts = 0; ;)
        {
            try
            {
                DateTimeOffset start = agent.Clock.Now;
                if (start - _beatAt >= 2 * Period)
                {
                    // The last heartbeat failed or was slow, and the watch may have been cut off unnoticed.
                    await watch.ResetAsync();
                }

                await HeartbeatAsync(watch, cancellation);
                _beatAt = start;
            }
            catch (ApiException exception) when (exception.IsConflict && ++conflicts < ConflictsMax)
            {
                // A new node is written by controllers and by its pod network just when it becomes ready.
                await Task.Delay(RecoveryPeriod, agent.Time, cancellation);
                continue;
            }
            catch (NodeCopyException)
            {
                // The guard has told the host, which ends this agent.
                return;
            }
            catch (Exception exception) when (exception is ApiException or HttpRequestException or IOException)
            {
                agent.Logger.NodeReportFailed(agent.NodeName, exception.Message);
            }

            conflicts = 0;
            await WaitAsync(Period, cancellation);
        }
    }

    /// <summary>Sends the next heartbeat at once, because pods may wait for what has changed.</summary>
    public void Hasten() => _wake.Set();

    /// <summary>In the kubelet's words (pkg/kubelet/nodeshutdown). The pods do not wait long for it.</summary>
    public async Task ReportShutdownAsync()
    {
        using var timeout = new CancellationTokenSource(ShutdownReportTimeout, agent.Time);
        try
        {
            Node node = await agent.Client.GetAsync<Node>("", agent.NodeName, timeout.Token);
            node.Metadata.ResourceVersion = "";
            await ReportAsync(node, StatusOf(node, "node is shutting down"), timeout.Token);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception) || timeout.IsCancellationRequested)
        {
            agent.Logger.NodeReportFailed(agent.NodeName, exception.Message);
        }
    }

    /// <summary>
    /// Ends early when the runtime becomes ready: on a new node it waits for the pod network, which needs the node to
    /// be registered.
    /// </summary>
    private async Task WaitAsync(TimeSpan delay, CancellationToken cancellation)
    {
        if (!_awaitsRuntime)
        {
            await _wake.WaitAsync(agent.Clock.Now + delay, cancellation);
            return;
        }

        using var timeout = new CancellationTokenSource(delay, agent.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            while (_awaitsRuntime)
            {
                await Task.Delay(RecoveryPeriod, agent.Time, either.Token);
                _awaitsRuntime = !await IsRuntimeReadyAsync(either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            // The delay is over.
        }
    }

    private async Task<bool> IsRuntimeReadyAsync(CancellationToken cancellation)
    {
        try
        {
            return (await agent.Runtime.StatusAsync(cancellation)).Length == 0;
        }
        catch (RuntimeException)
        {
            return false;
        }
    }

    /// <summary>
    /// The node is watched, because others change it: after a gap, the controller declares it unreachable. Its pods are
    /// evicted unless the node corrects that soon.
    /// </summary>
    private async Task HeartbeatAsync(ObjectWatches watch, CancellationToken cancellation)
    {
        if (await watch.RefreshAsync(agent.Node.Latest, cancellation) is not { } node)
        {
            if (!await IsDeletedAsync(agent.Node.Latest.Metadata.Uid, cancellation))
            {
                await RegisterAsync(cancellation);
            }

            return;
        }

        if (Copies is not null)
        {
            node = await Copies.KeepNameAsync(node, cancellation);
        }

        agent.Node.Latest = node;
        OnNodeRead(node);
        await _lease.RenewAsync(node, cancellation);
        string published = node.Metadata.Annotations?.GetValueOrDefault(ServingFingerprint.Annotation) ?? "";
        if ((Fingerprint?.Invoke() is { } fingerprint && fingerprint != published)
            || NodeStates.IsAutonomous(node) != description.IsAutonomous
            || node.Metadata.Annotations?.ContainsKey(WellKnown.LastErrorAnnotation) == true
            || (FindNetworkPlugins() is { } plugins && plugins != NodePlugins.Of(node)))
        {
            node = await DescribeAsync(node, cancellation);
        }

        NodeStatus status = await StatusOfAsync(node, cancellation);
        if (NodeObjects.HasChanged(node.Status, status) || agent.Clock.Now - _reportedAt >= StatusPeriod)
        {
            await ReportAsync(node, status, cancellation);
        }
    }

    /// <summary>
    /// A Node that somebody has deleted stays deleted until the agent restarts, as with a kubelet. The agent registers
    /// again if the cluster has no record of the deletion: it was restored from before the Node, or the node is a
    /// simulated one, which nobody could restart.
    /// </summary>
    private async Task<bool> IsDeletedAsync(string uid, CancellationToken cancellation)
    {
        if (_deletedUid == uid)
        {
            return true;
        }

        try
        {
            var register = new MachineRegister(agent.Client);
            if ((await register.FindAsync(agent.NodeName, cancellation))?.DeletedNode != uid)
            {
                return false;
            }
        }
        catch (ApiException refusal) when (MachineRegister.IsUnknownTo(refusal))
        {
            // Nothing suggests a restore.
        }

        _deletedUid = uid;
        agent.Logger.NodeDeleted(agent.NodeName);
        return true;
    }

    private async Task<NodeStatus> StatusOfAsync(Node node, CancellationToken cancellation)
    {
        string error = await CheckRuntimeAsync(cancellation);
        _awaitsRuntime = error.Length > 0;
        return StatusOf(node, error);
    }

    private NodeStatus StatusOf(Node node, string error)
    {
        NodeStatus status = NodeObjects.StatusOf(
            node, description with { Port = FindPort() }, error, agent.Pressure.Conditions, agent.Time.GetUtcNow());
        NodeObjects.AddRuntime(status, agent.RuntimeSupport, _images);
        agent.Devices.Plugins.Report(status);
        status.VolumesInUse = agent.Settings.KeepsFiles ? CsiRecord.InUse(agent.Settings.DataDirectory) : null;
        return status;
    }

    /// <summary>Why pods cannot run; empty if they can.</summary>
    private async Task<string> CheckRuntimeAsync(CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(Period, agent.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            string error = await agent.Runtime.StatusAsync(either.Token);
            _images = await agent.Runtime.ListImagesAsync(either.Token);
            _lastResponse = (error, agent.Clock.Now);
            return error;
        }
        catch (RuntimeException exception)
        {
            return ErrorWithoutResponse(exception.Message);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return ErrorWithoutResponse("it does not respond");
        }
    }

    private string ErrorWithoutResponse(string reason) =>
        _lastResponse is { } last && agent.Clock.Now - last.At < RuntimeSilenceMax
            ? last.Error : $"container runtime is down: {reason}";

    private async Task ReportAsync(Node node, NodeStatus status, CancellationToken cancellation)
    {
        agent.Node.Latest = await agent.Client.UpdateStatusAsync(
            new Node { Metadata = node.Metadata, Spec = node.Spec, Status = status }, cancellation);
        _reportedAt = agent.Clock.Now;
    }

    private async Task<Node> CreateAsync(CancellationToken cancellation)
    {
        try
        {
            return await agent.Client.CreateAsync(NodeObjects.New(agent.NodeName, Description), cancellation);
        }
        catch (ApiException exception) when (exception.IsAlreadyExists)
        {
            Node registered = await agent.Client.GetAsync<Node>("", agent.NodeName, cancellation);
            if (Copies is not null)
            {
                registered = await Copies.AwaitNameAsync(registered, cancellation);
            }

            return await DescribeAsync(registered, cancellation);
        }
    }

    /// <summary>Updates the metadata of a node that is already registered.</summary>
    private async Task<Node> DescribeAsync(Node registered, CancellationToken cancellation)
    {
        Node node = registered.Clone();
        return NodeObjects.Describe(node, Description) ? await agent.Client.UpdateAsync(node, cancellation) : node;
    }
}
