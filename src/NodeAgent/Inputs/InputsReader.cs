using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.NodeAgent.Situation;

namespace Keelson.NodeAgent.Inputs;

/// <summary>Reads what the configuration of a container refers to.</summary>
internal static class InputsReader
{
    /// <summary>For the environment of a container.</summary>
    public static async Task<PodInputs> ReadAsync(
        AgentContext agent, PodSituation now, Container container, CancellationToken cancellation)
    {
        PodInputs inputs = await ReadAsync(
            agent, now, PodReferences.ConfigMapsOf(container), PodReferences.SecretsOf(container), cancellation);
        string ns = now.Pod.Metadata.Namespace;
        return inputs with { Services = [.. agent.Services?.List(ns) ?? [], .. Find(agent, ns)] };
    }

    /// <param name="agent">What the node's workers share.</param>
    /// <param name="now">The pod.</param>
    /// <param name="maps">The names of ConfigMaps.</param>
    /// <param name="secrets">The names of Secrets.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public static async Task<PodInputs> ReadAsync(
        AgentContext agent,
        PodSituation now,
        IEnumerable<string> maps,
        IEnumerable<string> secrets,
        CancellationToken cancellation) => new()
        {
            ConfigMaps = await ReadAsync<ConfigMap>(agent, now.Pod.Metadata.Namespace, maps, cancellation),
            Secrets = await ReadAsync<Secret>(agent, now.Pod.Metadata.Namespace, secrets, cancellation),
            PodAddresses = now.Spec.HostNetwork ? agent.Addresses : now.Runtime.ReadySandbox?.Addresses ?? [],
            HostAddresses = agent.Addresses,
            Allocatable = agent.Allocatable,
            Machine = agent.Machine,
            SeenAt = now.SeenAt,
        };

    /// <summary>The API server's own service, which for most pods is in another namespace.</summary>
    private static Service[] Find(AgentContext agent, string ns) =>
        ns != "default" && agent.Services?.Find("default", "kubernetes") is { } server ? [server] : [];

    private static async Task<Dictionary<string, T>> ReadAsync<T>(
        AgentContext agent, string ns, IEnumerable<string> names, CancellationToken cancellation)
        where T : KubernetesObject, IDescribedKind
    {
        Dictionary<string, T> found = new(StringComparer.Ordinal);
        foreach (string name in names)
        {
            if (await agent.Client.FindAsync<T>(ns, name, cancellation) is { } value)
            {
                found[name] = value;
            }
        }

        return found;
    }
}
