using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Situation;
using Keelson.NodeAgent.Values;
using Keelson.Objects.NodeV1;
using Keelson.Rpc.Server;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Makes the sandbox of a pod, or says why the pod cannot have what it asks for (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_sandbox.go: createPodSandbox).
/// </summary>
internal sealed class SandboxStart(
    AgentContext agent, PodLimits limits, Action<Func<PodWorkerState, PodWorkerState>> remember)
{
    private const string Failed = "FailedCreatePodSandBox";

    private static readonly ExponentialBackoff DeviceBackoff = new(TimeSpan.FromSeconds(0.5), StartError.RetryDelay);

    /// <summary>The inputs of the latest sandbox; null if an earlier agent has made it.</summary>
    private SandboxInputs? _inputs;
    private int _deviceFailures;

    /// <summary>False if there is no sandbox.</summary>
    public async Task<bool> RunAsync(Pod pod, int attempt, CancellationToken cancellation)
    {
        if (attempt > 0)
        {
            agent.Events.Normal(pod, "", "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.");
        }

        if (!await PrepareDevicesAsync(pod, cancellation))
        {
            return false;
        }

        StartError? error = null;
        try
        {
            _inputs = await ReadInputsAsync(pod, cancellation);
            PodSandboxConfig config = SandboxConfigs.Of(pod, attempt, agent.Settings, _inputs);
            WarnAboutDns(pod, _inputs.NodeDns);
            limits.Forget();
            await limits.FollowAsync(pod, cancellation);
            CreateFolder(pod);
            if (!pod.Spec.HostNetwork && agent.FindNetworkObstacle() is { } obstacle)
            {
                throw new ConfigException(obstacle);
            }

            using var late = new LateCancellation(agent.Time, cancellation);
            await agent.Runtime.RunPodSandboxAsync(config, late.Token);
            agent.Logger.Recovered(nameof(NodeLogMessages.SandboxFailed));
        }
        catch (Exception exception) when (exception is RuntimeException or ConfigException or InvalidTextException)
        {
            agent.Events.Warning(pod, "", Failed, $"Failed to create pod sandbox: {exception.Message}");
            error = new StartError(Failed, exception.Message, agent.Clock.Now + StartError.RetryDelay);
            if (exception is RuntimeException)
            {
                Report(pod, exception.Message);
            }
        }

        remember(state => state with { SandboxError = error });
        return error is null;
    }

    /// <summary>A sandbox whose network plugin has failed cannot be stopped either, and no other is tried.</summary>
    public async Task StopAsync(PodSituation now, string id, CancellationToken cancellation)
    {
        try
        {
            await agent.Runtime.StopPodSandboxAsync(id, cancellation);
        }
        catch (RuntimeException exception) when (now.State.SandboxError is not null)
        {
            Report(now.Pod, exception.Message);
            throw;
        }

        remember(state => state with { StoppedSandbox = id });
    }

    /// <summary>The runtime gets the same configuration for the sandbox and for each of its containers.</summary>
    /// <exception cref="ConfigException">The pod cannot have what it asks for.</exception>
    public async Task<PodSandboxConfig> ConfigureAsync(Pod pod, int attempt, CancellationToken cancellation) =>
        SandboxConfigs.Of(pod, attempt, agent.Settings, _inputs ??= await ReadInputsAsync(pod, cancellation));

    private async Task<bool> PrepareDevicesAsync(Pod pod, CancellationToken cancellation)
    {
        try
        {
            await agent.Devices.PrepareAsync(pod, cancellation);
            return true;
        }
        catch (Exception exception) when (exception is IOException or ApiException)
        {
            (string reason, string what) = DeviceClaims.HasAny(pod)
                ? ("FailedPrepareDynamicResources", "prepare dynamic resources")
                : ("FailedAllocateDevices", "allocate devices");
            agent.Events.Warning(pod, "", reason, $"Failed to {what}: {exception.Message}");
            // Most often another pod is about to release them, or a plugin is about to start.
            var error = new StartError(
                reason, exception.Message, agent.Clock.Now + DeviceBackoff.AfterFailures(++_deviceFailures));
            remember(state => state with { SandboxError = error });
            return false;
        }
    }

    /// <summary>The folder shows the next agent that the sandbox is this node's own.</summary>
    private void CreateFolder(Pod pod)
    {
        try
        {
            if (agent.Settings.KeepsFiles)
            {
                new PodFolder(agent.Settings.DataDirectory, pod.Metadata.Uid).Create();
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new ConfigException(exception.Message);
        }
    }

    private async Task<SandboxInputs> ReadInputsAsync(Pod pod, CancellationToken cancellation)
    {
        string handler = await HandlerOfAsync(pod.Spec, cancellation);
        return new SandboxInputs
        {
            Handler = handler,
            CgroupParent = agent.Cgroups.NameOf(pod),
            FirstHostUser = pod.Spec.HostUsers == false ? TakeUsers(pod, handler) : null,
            NodeDns = ReadNodeDns(),
        };
    }

    private async Task<string> HandlerOfAsync(PodSpec spec, CancellationToken cancellation) =>
        spec.RuntimeClassName is not { Length: > 0 } name ? ""
        : (await agent.Client.FindAsync<RuntimeClass>("", name, cancellation))?.Handler
            ?? throw new ConfigException($"runtimeclass.node.k8s.io \"{name}\" not found");

    private uint TakeUsers(Pod pod, string handler)
    {
        string runner = handler.Length == 0 ? "runtime" : $"RuntimeClass handler \"{handler}\"";
        return agent.RuntimeSupport.Of(handler).HasUserNamespaces
            ? agent.UserNamespaces.Take(pod.Metadata.Uid)
            : throw new ConfigException(
                $"can't set `spec.hostUsers: false`, {runner} does not support user namespaces");
    }

    private DnsConfig ReadNodeDns() => DnsSettings.Parse(
        agent.Settings.KeepsFiles && File.Exists(agent.Settings.ResolverFile)
            ? File.ReadLines(agent.Settings.ResolverFile) : []);

    private void WarnAboutDns(Pod pod, DnsConfig nodeDns)
    {
        if (agent.Settings.KeepsFiles)
        {
            foreach ((string reason, string message) in DnsSettings.WarningsOf(pod, agent.Settings, nodeDns))
            {
                agent.Events.Warning(pod, "", reason, message);
            }
        }
    }

    private void Report(Pod pod, string reason)
    {
        // A pod with its own handler or kernel settings may fail where all others start.
        if (string.IsNullOrEmpty(pod.Spec.RuntimeClassName) && pod.Spec.SecurityContext?.Sysctls is null or [])
        {
            agent.Logger.SandboxFailed(PodIdentity.Of(pod).ToString(), reason);
        }
    }
}
