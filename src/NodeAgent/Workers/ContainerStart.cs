using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Devices;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Inputs;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Probes;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;
using Keelson.NodeAgent.Volumes;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Starts one container: image, creation, start, postStart hook (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_container.go: startContainer).
/// </summary>
internal sealed class ContainerStart(
    AgentContext agent,
    InputsReader reader,
    SandboxStart sandboxes,
    PodLimits limits,
    Action<Func<PodWorkerState, PodWorkerState>> remember)
{
    private const string HookFailed = "PostStartHookError";

    /// <summary>Writing the rules of thousands of Services takes seconds.</summary>
    private static readonly TimeSpan IsolationTimeout = TimeSpan.FromSeconds(30);

    private readonly ImagePulls _images = new(agent, reader);
    private readonly LogFiles _logs = new(agent.Settings);

    public async Task RunAsync(PodSituation now, PodStep.StartContainer step, CancellationToken cancellation)
    {
        Container container = ContainerConfigs.Find(now.Spec, step.Name);
        ContainerBackoff backoff = now.State[step.Name].For(container.Image).Pull;
        (RuntimeImage? image, StartError? error, ContainerBackoff pull) =
            await _images.EnsureAsync(now.Pod, container, backoff, cancellation);
        Dictionary<string, string> mounted = [];
        foreach (Volume volume in image is null ? [] : ImageVolumesOf(now.Spec, container))
        {
            var source = new Container
            {
                Name = container.Name,
                Image = volume.Image!.Reference,
                ImagePullPolicy = volume.Image.PullPolicy,
            };
            (RuntimeImage? found, error, pull) = await _images.EnsureAsync(now.Pod, source, backoff, cancellation);
            if (found is null)
            {
                image = null;
                break;
            }

            mounted[volume.Name] = found.Id;
        }

        if (image is not null)
        {
            error = await StartAsync(now, container, step.Attempt, (image, mounted), cancellation);
        }

        // A hook that failed has had its event.
        if (error is { Reason: not HookFailed })
        {
            bool isPull = image is null;
            agent.Events.Warning(now.Pod, step.Name, "Failed", $"Error: {(isPull ? error.Reason : error.Message)}");
        }

        remember(all => all.With(
            step.Name,
            state => state with { Image = container.Image, Crash = step.Crash, Pull = pull, Error = error }));
    }

    private static IEnumerable<Volume> ImageVolumesOf(PodSpec spec, Container container) => (spec.Volumes ?? []).Where(
        volume =>
            volume.Image is not null && container.VolumeMounts?.Exists(mount => mount.Name == volume.Name) == true);

    private async Task<StartError?> StartAsync(
        PodSituation now,
        Container container,
        int attempt,
        (RuntimeImage Own, Dictionary<string, string> OfVolumes) images,
        CancellationToken cancellation)
    {
        string reason = "CreateContainerConfigError";
        string id = "";
        try
        {
            RuntimeSandbox ready = now.Runtime.ReadySandbox ?? throw new RuntimeException("the pod has no sandbox");
            PodSandboxConfig sandbox = await sandboxes.ConfigureAsync(now.Pod, ready.Attempt, cancellation);
            PodInputs inputs = await ReadInputsAsync(now, container, sandbox, cancellation) with
            {
                VolumeImages = images.OfVolumes,
            };
            ContainerConfig config = AddFiles(
                now, container, ContainerConfigs.Of(now.Pod, container, attempt, images.Own, inputs), inputs);
            config = await AddDevicesAsync(now.Pod, container, config, cancellation);
            await IsolateAsync(now.Pod, ready, cancellation);
            // The pod may have been resized while this container did not run.
            await limits.FollowAsync(now.Pod, cancellation);
            reason = "CreateContainerError";
            id = await agent.Runtime.CreateContainerAsync(ready.Id, config, sandbox, cancellation);
            agent.Events.Normal(now.Pod, container.Name, "Created", $"Created container: {container.Name}");
            reason = "RunContainerError";
            using var late = new LateCancellation(agent.Time, cancellation);
            await agent.Runtime.StartContainerAsync(id, late.Token);
            agent.Events.Normal(now.Pod, container.Name, "Started", $"Started container {container.Name}");
            Link(now.Pod, config, id);
            reason = HookFailed;
            await RunHookAsync(now, container, id, cancellation);
            return null;
        }
        catch (Exception exception) when (exception is RuntimeException or ConfigException or InvalidTextException)
        {
            return new StartError(reason, exception.Message, agent.Clock.Now + StartError.RetryDelay)
            {
                ContainerId = id,
            };
        }
    }

    private async Task<PodInputs> ReadInputsAsync(
        PodSituation now, Container container, PodSandboxConfig sandbox, CancellationToken cancellation)
    {
        HandlerSupport handler = agent.RuntimeSupport.Of(sandbox.Handler);
        remember(state => state with { HasRecursiveReadOnlyMounts = handler.HasRecursiveReadOnlyMounts });
        return await reader.ReadAsync(now, container, cancellation) with
        {
            Handler = handler,
            EnvFiles = EnvFiles.Of(now, container),
            DeviceVariables = [.. agent.Devices.Of(now.Pod, container).Environment],
            Namespaces = sandbox.Namespaces with { TargetContainerId = TargetOf(now, container) },
            SeccompFolder = Path.Combine(agent.Settings.DataDirectory, "seccomp"),
            HasDefaultSeccomp = agent.Settings.HasDefaultSeccomp,
        };
    }

    /// <summary>
    /// Policies must hold from a container's first instant (kubernetes.io, Network Policies: "Pod lifecycle"). A static
    /// pod does not wait, because it may be the API server that has them.
    /// </summary>
    private async Task IsolateAsync(Pod pod, RuntimeSandbox sandbox, CancellationToken cancellation)
    {
        if (pod.Spec.HostNetwork || StaticPodAnnotations.IsStatic(pod))
        {
            return;
        }

        using var timeout = new CancellationTokenSource(IsolationTimeout, agent.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            await agent.IsolatePod(pod, sandbox.Addresses, linked.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new ConfigException(
                "the node has not applied the pod's network policies: see its log, or set --network-policy=false");
        }
    }

    /// <summary>The container whose processes a debugger sees; empty for none.</summary>
    private static string TargetOf(PodSituation now, Container container) =>
        now.Spec.EphemeralContainers?.Find(ephemeral => ephemeral.Name == container.Name)?.TargetContainerName
            is not { Length: > 0 } name ? ""
        : now.Runtime.Latest(name)?.Id ?? throw new ConfigException($"unable to find target container {name}");

    private ContainerConfig AddFiles(PodSituation now, Container container, ContainerConfig config, PodInputs inputs)
    {
        if (!agent.Settings.KeepsFiles)
        {
            return config;
        }

        var folder = new PodFolder(agent.Settings.DataDirectory, now.Pod.Metadata.Uid);
        string node = now.Spec.HostNetwork ? File.ReadAllText("/etc/hosts") : "";
        IReadOnlyList<string> addresses = now.Runtime.ReadySandbox?.Addresses ?? [];
        folder.Create();
        File.WriteAllText(folder.Hosts, EtcHosts.Of(now.Pod, addresses, agent.Settings.ClusterDomain, node));
        File.SetUnixFileMode(folder.Hosts, FileModes.Readable);
        var mounts = new ContainerMounts(now, container, config, folder);
        return config with { Mounts = mounts.Make(inputs), Devices = mounts.ListDevices() };
    }

    private async Task<ContainerConfig> AddDevicesAsync(
        Pod pod, Container container, ContainerConfig config, CancellationToken cancellation)
    {
        if (!agent.Devices.AreHeldBy(pod.Metadata.Uid))
        {
            return config;
        }

        ContainerDevices devices = agent.Devices.Of(pod, container);
        config = devices.AddTo(config, new KubeletPaths(agent.Settings.DataDirectory));
        if (config.CdiDevices is [var first, ..] && agent.RuntimeSupport.IgnoresCdi)
        {
            throw new ConfigException($"the device {first} needs CDI: use containerd 2, or 1.7 with enable_cdi = true");
        }

        try
        {
            await agent.Devices.PreStartAsync(devices, cancellation);
            return config;
        }
        catch (IOException exception)
        {
            throw new ConfigException($"device plugin PreStartContainer rpc failed with err: {exception.Message}");
        }
    }

    /// <summary>The container runs, whether collectors find its log or not.</summary>
    private void Link(Pod pod, ContainerConfig config, string id)
    {
        try
        {
            _logs.Link(pod, config, id);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            agent.Logger.LogLinkFailed(PodIdentity.Of(pod).ToString(), exception.Message);
        }
    }

    /// <summary>A container whose hook fails is ended.</summary>
    private async Task RunHookAsync(PodSituation now, Container container, string id, CancellationToken cancellation)
    {
        if (container.Lifecycle?.PostStart is not { } hook)
        {
            return;
        }

        string error = await agent.Prober.RunHookAsync(
            new ProbeTarget(container, id, now.PodAddress), hook, cancellation);
        if (error.Length > 0)
        {
            agent.Events.Warning(now.Pod, container.Name, "FailedPostStartHook", "PostStartHook failed");
            agent.Events.Normal(now.Pod, container.Name, "Killing", "FailedPostStartHook");
            await agent.Runtime.StopContainerAsync(id, ContainerRules.GraceOf(now.Pod), cancellation);
            throw new RuntimeException(error);
        }
    }
}
