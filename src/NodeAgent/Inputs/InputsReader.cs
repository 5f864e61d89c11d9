using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Inputs;

/// <summary>
/// Reads the objects that one pod refers to. While the API server is away, it returns what it read last, so that
/// containers can be restarted. The kubelet's caches have the same effect.
/// </summary>
internal sealed class InputsReader(AgentContext agent)
{
    private readonly Dictionary<(KindDescription Kind, string Name), LastRead> _last = [];

    /// <summary>For the environment of a container.</summary>
    public async Task<PodInputs> ReadAsync(PodSituation now, Container container, CancellationToken cancellation)
    {
        PodInputs inputs = await ReadAsync(
            now, PodReferences.ConfigMapsOf(container), PodReferences.SecretsOf(container), false, cancellation);
        // Without KUBERNETES_SERVICE_HOST, a container finds no API server. A static pod may be that server.
        if (!StaticPodAnnotations.IsStatic(now.Pod))
        {
            await agent.WaitForServices(cancellation);
        }

        string ns = now.Pod.Metadata.Namespace;
        return inputs with { Services = [.. agent.Services?.List(ns) ?? [], .. FindApiService(ns)] };
    }

    /// <param name="maps">The names of ConfigMaps.</param>
    /// <param name="secrets">The names of Secrets.</param>
    /// <param name="isRefresh">A watch is current enough. A start has to see what was written just before it.</param>
    public async Task<PodInputs> ReadAsync(
        PodSituation now,
        IEnumerable<string> maps,
        IEnumerable<string> secrets,
        bool isRefresh,
        CancellationToken cancellation) =>
        new()
        {
            ConfigMaps = await ReadAsync<ConfigMap>(now.Pod, maps, isRefresh, cancellation),
            Secrets = await ReadAsync<Secret>(now.Pod, secrets, isRefresh, cancellation),
            PodAddresses = now.Spec.HostNetwork ? agent.Addresses : now.Runtime.ReadySandbox?.Addresses ?? [],
            HostAddresses = agent.Addresses,
            Allocatable = agent.Allocatable,
            Machine = agent.Machine,
            SeenAt = now.SeenAt,
        };

    /// <summary>
    /// Reads what a restart of any container would need, so that it is at hand in an outage. Skips what was read within
    /// the last period, for a volume or a start.
    /// </summary>
    /// <returns>When to call it again.</returns>
    public async Task<DateTimeOffset> RefreshAsync(Pod pod, CancellationToken cancellation)
    {
        TimeSpan period = agent.Settings.VolumeRefreshPeriod;
        bool IsDue(KindDescription kind, string name) =>
            !_last.TryGetValue((kind, name), out LastRead last) || last.At + period <= agent.Clock.Now;

        try
        {
            await ReadAsync<ConfigMap>(
                pod,
                PodReferences.ConfigMapsOf(pod.Spec).Where(name => IsDue(ConfigMap.Definition, name)),
                isRefresh: true,
                cancellation);
            await ReadAsync<Secret>(
                pod,
                PodReferences.SecretsOf(pod.Spec).Where(name => IsDue(Secret.Definition, name)),
                isRefresh: true,
                cancellation);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            // A restart of a container reports the objects that it cannot read.
        }

        return agent.Clock.Now + period;
    }

    /// <returns>Null if the pod's namespace has no such object.</returns>
    public Task<T?> FindAsync<T>(Pod pod, string name, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind => FindAsync<T>(pod, name, isRefresh: false, cancellation);

    private async Task<T?> FindAsync<T>(Pod pod, string name, bool isRefresh, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        (KindDescription, string) key = (T.Definition, name);
        try
        {
            T? found = isRefresh && _last.GetValueOrDefault(key).Found is T known
                ? await agent.Watches.RefreshAsync(known, cancellation)
                : await agent.Client.FindAsync<T>(pod.Metadata.Namespace, name, cancellation);
            _last[key] = new LastRead(found, agent.Clock.Now);
        }
        catch (Exception exception) when (ApiException.IsTransient(exception) && _last.ContainsKey(key))
        {
            // While the API server is unavailable, its last response is used.
        }

        return (T?)_last[key].Found;
    }

    /// <summary>The API server's own service, which for most pods is in another namespace.</summary>
    private Service[] FindApiService(string ns) =>
        ns != "default" && agent.Services?.Find("default", "kubernetes") is { } server ? [server] : [];

    private async Task<Dictionary<string, T>> ReadAsync<T>(
        Pod pod, IEnumerable<string> names, bool isRefresh, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        Dictionary<string, T> found = new(StringComparer.Ordinal);
        foreach (string name in names)
        {
            if (await FindAsync<T>(pod, name, isRefresh, cancellation) is { } value)
            {
                found[name] = value;
            }
        }

        return found;
    }

    private readonly record struct LastRead(KubernetesObject? Found, DateTimeOffset At);
}
