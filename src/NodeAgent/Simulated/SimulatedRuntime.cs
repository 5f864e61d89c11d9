using System.Net;
using Keelson.NodeAgent.Clocks;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Simulated;

/// <summary>
/// A container runtime without containers: they start, answer probes, fail and end as annotations of their pods say
/// (<see cref="SimulatedBehaviour"/>). Images whose name begins with simulated.keelson/missing cannot be pulled.
/// </summary>
/// <param name="node">Begins the ids.</param>
/// <param name="pods">The pods' addresses; a /16 or smaller.</param>
public sealed class SimulatedRuntime(string node, IPNetwork pods, TimeProvider time) : IContainerRuntime, IProber
{
    private const string MissingImage = "simulated.keelson/missing";

    private readonly Lock _gate = new();
    private readonly Dictionary<string, SimulatedPod> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SimulatedPod> _podsBySandbox = new(StringComparer.Ordinal);
    private readonly Dictionary<string, SimulatedContainer> _containers = new(StringComparer.Ordinal);
    private readonly AddressPool _addresses = new(pods);
    private Action<string>? _changed;
    private long _lastId;

    public Task<RuntimeVersion> VersionAsync(CancellationToken cancellation) =>
        Task.FromResult(new RuntimeVersion("simulated", "1"));

    public Task<string> StatusAsync(CancellationToken cancellation) => Task.FromResult("");

    /// <summary>Claims support for isolation features: nothing runs here, so nothing is left unprotected.</summary>
    public Task<RuntimeSupport> ReadSupportAsync(CancellationToken cancellation) => Task.FromResult(new RuntimeSupport
    {
        Handlers = [new HandlerSupport("") { HasRecursiveReadOnlyMounts = true, HasUserNamespaces = true }],
    });

    public Task<string> RunPodSandboxAsync(PodSandboxConfig config, CancellationToken cancellation)
    {
        lock (_gate)
        {
            string? address = config.Namespaces.UsesHostNetwork ? "" : _addresses.Take();
            if (address is null)
            {
                throw new RuntimeException($"no addresses available in {pods}");
            }

            var sandbox = new RuntimeSandbox
            {
                Id = NextId(),
                Pod = config.Pod,
                Attempt = config.Attempt,
                IsReady = true,
                CreatedAt = time.GetUtcNow(),
                Addresses = address.Length > 0 ? [address] : [],
            };
            if (!_pods.TryGetValue(config.Pod.Uid, out SimulatedPod? pod))
            {
                _pods[config.Pod.Uid] = pod = new SimulatedPod();
            }

            pod.Sandboxes.Add(sandbox);
            _podsBySandbox[sandbox.Id] = pod;
            return Task.FromResult(sandbox.Id);
        }
    }

    public Task StopPodSandboxAsync(string id, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_podsBySandbox.GetValueOrDefault(id) is { } pod)
            {
                StopSandbox(pod, id);
            }
        }

        return Task.CompletedTask;
    }

    public Task RemovePodSandboxAsync(string id, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_podsBySandbox.GetValueOrDefault(id) is { } pod)
            {
                StopSandbox(pod, id);
                foreach (SimulatedContainer container in pod.Containers.FindAll(
                    container => container.Status.SandboxId == id))
                {
                    Remove(pod, container);
                }

                string uid = pod.Sandboxes[0].Pod.Uid;
                pod.Sandboxes.RemoveAll(sandbox => sandbox.Id == id);
                _podsBySandbox.Remove(id);
                if (pod.Sandboxes.Count == 0)
                {
                    _pods.Remove(uid);
                }
            }
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<RuntimeSandbox>> ListPodSandboxAsync(string podUid, CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult<IReadOnlyList<RuntimeSandbox>>(
                [.. PodsOf(podUid).SelectMany(static pod => pod.Sandboxes)]);
        }
    }

    public Task<RuntimeSandbox?> PodSandboxStatusAsync(string id, CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult(_podsBySandbox.GetValueOrDefault(id)?.Sandboxes.Find(sandbox => sandbox.Id == id));
        }
    }

    public Task<string> CreateContainerAsync(
        string sandboxId, ContainerConfig config, PodSandboxConfig sandbox, CancellationToken cancellation)
    {
        lock (_gate)
        {
            SimulatedPod pod = _podsBySandbox.GetValueOrDefault(sandboxId)
                ?? throw new RuntimeException($"failed to find sandbox id \"{sandboxId}\": not found");
            var facts = new RuntimeContainer
            {
                Id = NextId(),
                SandboxId = sandboxId,
                PodUid = sandbox.Pod.Uid,
                Name = config.Name,
                Attempt = config.Attempt,
                State = ContainerRunState.Created,
                CreatedAt = time.GetUtcNow(),
                Image = config.Image,
                ImageRef = config.Image,
                SpecImage = config.Labels.GetValueOrDefault(ContainerLabels.Image, ""),
            };
            string? type = config.Labels.GetValueOrDefault(ContainerLabels.Type);
            var container = new SimulatedContainer(
                facts, SimulatedBehaviour.Of(sandbox.Annotations, config.Name, type));
            pod.Containers.Add(container);
            _containers[facts.Id] = container;
            return Task.FromResult(facts.Id);
        }
    }

    public async Task StartContainerAsync(string id, CancellationToken cancellation)
    {
        SimulatedContainer container = Find(id) ?? throw new RuntimeException($"container \"{id}\": not found");
        if (container.Behaviour.StartError is { Length: > 0 } error)
        {
            throw new RuntimeException(error);
        }

        if (container.Behaviour.StartAfter > TimeSpan.Zero)
        {
            await Task.Delay(container.Behaviour.StartAfter, time, cancellation);
        }

        lock (_gate)
        {
            container.Start(time.GetUtcNow(), time.GetTimestamp());
            if (container.Behaviour.RunFor is { } duration)
            {
                container.Timer = time.CreateTimer(
                    _ => End(container, container.Behaviour.ExitCode), null, duration, Timeout.InfiniteTimeSpan);
            }
        }
    }

    public async Task StopContainerAsync(string id, TimeSpan timeout, CancellationToken cancellation)
    {
        if (Find(id) is not { Status.IsRunning: true } container)
        {
            return;
        }

        bool isKilled = container.Behaviour.StopAfter > timeout;
        TimeSpan delay = isKilled ? timeout : container.Behaviour.StopAfter;
        if (delay > TimeSpan.Zero)
        {
            await TimerDelays.DelayAsync(delay, time, cancellation);
        }

        const int Killed = 137;
        End(container, isKilled ? Killed : 0);
    }

    /// <summary>Simulated containers fit into any limits.</summary>
    public Task UpdateContainerResourcesAsync(
        string id, ContainerResources resources, CancellationToken cancellation) => Task.CompletedTask;

    public Task RemoveContainerAsync(string id, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_containers.TryGetValue(id, out SimulatedContainer? container))
            {
                Remove(_pods[container.Status.PodUid], container);
            }
        }

        return Task.CompletedTask;
    }

    public Task<IReadOnlyList<RuntimeContainer>> ListContainersAsync(string podUid, CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult<IReadOnlyList<RuntimeContainer>>(
                [.. PodsOf(podUid).SelectMany(static pod => pod.Containers)
                    .Select(static container => container.Status)]);
        }
    }

    public Task<RuntimeContainer?> ContainerStatusAsync(RuntimeContainer listed, CancellationToken cancellation) =>
        Task.FromResult(Find(listed.Id)?.Status);

    /// <summary>There is no program that could run.</summary>
    public Task<ExecSyncResult> ExecSyncAsync(
        string id, IReadOnlyList<string> command, TimeSpan timeout, CancellationToken cancellation) =>
        throw NoPrograms();

    /// <inheritdoc/>
    public Task<Uri> ExecAsync(
        string id, IReadOnlyList<string> command, StreamOptions streams, CancellationToken cancellation) =>
        throw NoPrograms();

    /// <inheritdoc/>
    public Task<Uri> AttachAsync(string id, StreamOptions streams, CancellationToken cancellation) =>
        throw NoPrograms();

    /// <inheritdoc/>
    public Task<Uri> PortForwardAsync(string sandboxId, CancellationToken cancellation) => throw NoPrograms();

    /// <summary>Simulated containers write no logs.</summary>
    public Task ReopenContainerLogAsync(string id, CancellationToken cancellation) => Task.CompletedTask;

    public async Task GetContainerEventsAsync(Action<string> changed, CancellationToken cancellation)
    {
        _changed += changed;
        try
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellation);
        }
        finally
        {
            _changed -= changed;
        }
    }

    public Task<RuntimeImage?> ImageStatusAsync(string image, CancellationToken cancellation) =>
        Task.FromResult(
            image.StartsWith(MissingImage, StringComparison.Ordinal) ? null : new RuntimeImage(image, UserId: 1));

    public Task PullImageAsync(string image, RegistryLogin? login, CancellationToken cancellation) =>
        image.StartsWith(MissingImage, StringComparison.Ordinal)
            ? throw new RuntimeException($"failed to pull and unpack image \"{image}\": not found")
            : Task.CompletedTask;

    /// <summary>Simulated images take no space.</summary>
    public Task<IReadOnlyList<RuntimeImage>> ListImagesAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<RuntimeImage>>([]);

    /// <inheritdoc cref="ListImagesAsync"/>
    public Task RemoveImageAsync(string id, CancellationToken cancellation) => Task.CompletedTask;

    /// <inheritdoc cref="ListImagesAsync"/>
    public Task<string> ImageFolderAsync(CancellationToken cancellation) => Task.FromResult("");

    /// <summary>Simulated containers take no disk space.</summary>
    public Task<IReadOnlyList<ContainerUsage>> ListUsageAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<ContainerUsage>>([]);

    /// <summary>Ends the running containers of a pod, as if they had crashed. False if it has none.</summary>
    public bool EndContainers(string podUid, int exitCode)
    {
        SimulatedContainer[] running = Array.FindAll(ListRunning(), container => container.Status.PodUid == podUid);
        Array.ForEach(running, container => End(container, exitCode));
        return running.Length > 0;
    }

    /// <summary>The containers that run now.</summary>
    internal SimulatedContainer[] ListRunning()
    {
        lock (_gate)
        {
            return [.. _containers.Values.Where(static container => container.Status.IsRunning)];
        }
    }

    public Task<ProbeAnswer> ProbeAsync(ProbeTarget target, Probe probe, CancellationToken cancellation) =>
        Task.FromResult(Find(target.ContainerId) is { } one && IsHealthy(one)
            ? new ProbeAnswer(true) : new ProbeAnswer(false, "simulated failure"));

    /// <summary>Hooks succeed at once, except that a sleep takes its time.</summary>
    public async Task<string> RunHookAsync(
        ProbeTarget target, LifecycleHandler hook, CancellationToken cancellation)
    {
        if (hook.Sleep is { Seconds: > 0 and var seconds })
        {
            await TimerDelays.DelayAsync(Seconds.ToTimeSpan(seconds), time, cancellation);
        }

        return "";
    }

    private static RuntimeException NoPrograms() => new("a simulated container runs no programs");

    private bool IsHealthy(SimulatedContainer container)
    {
        TimeSpan age = time.GetElapsedTime(container.StartStamp);
        return container.Status.IsRunning
            && age >= container.Behaviour.ReadyAfter
            && !(age >= container.Behaviour.FailAfter);
    }

    private string NextId() => string.Create(CultureInfo.InvariantCulture, $"{node}-{++_lastId}");

    private SimulatedContainer? Find(string id)
    {
        lock (_gate)
        {
            return _containers.GetValueOrDefault(id);
        }
    }

    private List<SimulatedPod> PodsOf(string uid) =>
        uid.Length == 0 ? [.. _pods.Values] : _pods.TryGetValue(uid, out SimulatedPod? pod) ? [pod] : [];

    private void End(SimulatedContainer container, int exitCode)
    {
        bool hasEnded;
        lock (_gate)
        {
            hasEnded = container.End(exitCode, time.GetUtcNow());
        }

        if (hasEnded)
        {
            _changed?.Invoke(container.Status.PodUid);
        }
    }

    private void StopSandbox(SimulatedPod pod, string id)
    {
        int index = pod.Sandboxes.FindIndex(sandbox => sandbox.Id == id);
        RuntimeSandbox sandbox = pod.Sandboxes[index];
        if (!sandbox.IsReady)
        {
            return;
        }

        const int Killed = 137;
        pod.Containers.FindAll(container => container.Status.SandboxId == id)
            .ForEach(container => container.End(Killed, time.GetUtcNow()));
        if (sandbox.Addresses is [var address, ..])
        {
            _addresses.Return(address);
        }

        pod.Sandboxes[index] = sandbox with { IsReady = false };
    }

    private void Remove(SimulatedPod pod, SimulatedContainer container)
    {
        container.Timer?.Dispose();
        pod.Containers.Remove(container);
        _containers.Remove(container.Status.Id);
    }
}
