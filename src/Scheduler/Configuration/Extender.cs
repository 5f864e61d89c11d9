using Keelson.Client.Connections;

namespace Keelson.Scheduler.Configuration;

/// <summary>
/// A web service that takes part in scheduling (kube-scheduler, config/v1: Extender). An empty verb is not called.
/// </summary>
/// <param name="Access">Its server is the URL that the verbs are appended to.</param>
internal sealed record Extender(ServerAccess Access)
{
    public string FilterVerb { get; init; } = "";

    public string PrioritizeVerb { get; init; } = "";

    public string PreemptVerb { get; init; } = "";

    public string BindVerb { get; init; } = "";

    public int Weight { get; init; }

    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The extender gets names instead of whole nodes and victims.</summary>
    public bool HasNodeCache { get; init; }

    /// <summary>If the extender fails, pods are placed without it.</summary>
    public bool IsIgnorable { get; init; }

    /// <summary>
    /// The extender is called only for pods that ask for one of these resources; for all pods if there are none.
    /// </summary>
    public IReadOnlyList<string> ManagedResources { get; init; } = [];

    public bool Concerns(Pod pod) => ManagedResources.Count == 0
        || (pod.Spec.Containers ?? []).Concat(pod.Spec.InitContainers ?? []).Any(container => ManagedResources.Any(
            name => container.Resources.Requests?.ContainsKey(name) == true
                || container.Resources.Limits?.ContainsKey(name) == true));
}
