using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Logging;
using Keelson.NodeAgent.Planning;
using Keelson.NodeAgent.Runtime;
using Keelson.Objects.NodeV1;

namespace Keelson.NodeAgent.Workers;

/// <summary>
/// Makes the sandbox of a pod, or says why the pod cannot have what it asks for (kubernetes,
/// pkg/kubelet/kuberuntime/kuberuntime_sandbox.go: createPodSandbox).
/// </summary>
internal sealed class SandboxStart(AgentContext agent, Action<Func<PodMemory, PodMemory>> remember)
{
    private const string Failed = "FailedCreatePodSandBox";

    /// <summary>pkg/kubelet/kubelet.go: backOffPeriod.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(10);

    /// <summary>False if there is no sandbox.</summary>
    public async Task<bool> RunAsync(Pod pod, int attempt, CancellationToken cancellation)
    {
        if (attempt > 0)
        {
            agent.Events.Normal(pod, "", "SandboxChanged", "Pod sandbox changed, it will be killed and re-created.");
        }

        StartFault? fault = null;
        try
        {
            PodSandboxConfig config = await ConfigureAsync(pod, attempt, cancellation);
            WarnOfNames(pod);
            LimitPod(pod);
            await agent.Runtime.RunPodSandboxAsync(config, cancellation);
        }
        catch (Exception exception) when (exception is RuntimeException or ConfigException)
        {
            agent.Events.Warning(pod, "", Failed, $"Failed to create pod sandbox: {exception.Message}");
            fault = new StartFault(Failed, exception.Message, agent.Clock.Now + RetryDelay);
        }

        remember(memory => memory with { SandboxFault = fault });
        return fault is null;
    }

    /// <summary>The runtime is told the same with the sandbox and with each of its containers.</summary>
    /// <exception cref="ConfigException">The pod cannot have what it asks for.</exception>
    public async Task<PodSandboxConfig> ConfigureAsync(Pod pod, int attempt, CancellationToken cancellation)
    {
        if (pod.Spec.ResourceClaims is { Count: > 0 } && agent.Settings.KeepsFiles)
        {
            throw new ConfigException("this node has no drivers for the devices of spec.resourceClaims");
        }

        string handler = await HandlerOfAsync(pod.Spec, cancellation);
        return SandboxConfigs.Of(pod, attempt, agent.Settings, new SandboxInputs
        {
            Handler = handler,
            CgroupParent = agent.Cgroups.NameOf(pod),
            FirstHostUser = pod.Spec.HostUsers == false ? TakeUsers(pod, handler) : null,
            NodeDns = ReadNodeDns(),
        });
    }

    /// <summary>
    /// Gives the pod's control group the limits of the spec. Without limits of its own a pod does without: each of its
    /// containers has its own.
    /// </summary>
    /// <exception cref="ConfigException">The pod has limits of its own, and they cannot be set.</exception>
    public void LimitPod(Pod pod)
    {
        bool isNeeded = agent.Settings.KeepsFiles && pod.Spec.Resources?.Limits is { Count: > 0 };
        if (isNeeded && !agent.Cgroups.SetsLimits)
        {
            throw new ConfigException("this node cannot enforce spec.resources: its agent does not manage control "
                + "groups, which needs root and the runtime's driver cgroupfs");
        }

        try
        {
            agent.Cgroups.Limit(pod, ResourceLimits.OfPod(pod.Spec));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            agent.Logger.PodLimitsFailed(PodIdentity.Of(pod).ToString(), exception.Message);
            if (isNeeded)
            {
                throw new ConfigException($"failed to limit the pod's control group: {exception.Message}");
            }
        }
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

    private void WarnOfNames(Pod pod)
    {
        if (agent.Settings.KeepsFiles)
        {
            foreach ((string reason, string message) in DnsSettings.WarningsOf(pod, agent.Settings, ReadNodeDns()))
            {
                agent.Events.Warning(pod, "", reason, message);
            }
        }
    }
}
