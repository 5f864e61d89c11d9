using System.Text.Json.Serialization;
using Keelson.Objects;

namespace Keelson.Dashboard.Rows;

/// <summary>
/// What the page shows of an object: a tenth of its size, and unchanged by most of its updates. Page/types.d.ts has the
/// same shape.
/// </summary>
internal sealed record ObjectRow(string Kind, string Namespace, string Name, Verdict State)
{
    public string Id => IdOf(Kind, Namespace, Name);

    public DateTimeOffset? Created { get; init; }

    /// <summary>The id of the workload that it belongs to. For an event, of the object that it is about.</summary>
    public string? Owner { get; init; }

    public IReadOnlyList<ContainerRow>? Containers { get; init; }

    /// <summary>The labels of a pod, or of the pods that a workload makes.</summary>
    public IReadOnlyDictionary<string, string>? Labels { get; init; }

    /// <summary>Whether it makes pods or Jobs, and no Deployment speaks for it.</summary>
    public bool IsWorkload { get; init; }

    /// <summary>Which pods a workload lacks, as a sentence; null if it has all that it should.</summary>
    [JsonIgnore]
    public string? Shortfall { get; init; }

    /// <summary>How long a workload waits on purpose between two pods.</summary>
    [JsonIgnore]
    public TimeSpan Pause { get; init; }

    /// <summary>When a CronJob last made a Job.</summary>
    [JsonIgnore]
    public DateTimeOffset? LastRun { get; init; }

    /// <summary>When the dashboard first saw the workload with its present counts. The API has no such time.</summary>
    [JsonIgnore]
    public DateTimeOffset? StillSince { get; init; }

    /// <summary>Whether the dashboard saw it change then. Otherwise it may have been so for much longer.</summary>
    [JsonIgnore]
    public bool WasSeenChanging { get; init; }

    /// <summary>Whether its user has marked it as intended. What such a pod or Service lacks is no problem.</summary>
    [JsonIgnore]
    public bool IsIntended { get; init; }

    /// <summary>What is wrong with it, or with its pods. Each thing is said once, on the row of its cause.</summary>
    public IReadOnlyList<Problem>? Problems { get; init; }

    /// <summary>The id of the pod whose log may say why it fails.</summary>
    public string? Crashed { get; init; }

    public RolloutCounts? Replicas { get; init; }

    public PodDetails? Pod { get; init; }

    public NodeDetails? Node { get; init; }

    public ServiceDetails? Service { get; init; }

    [JsonIgnore]
    public SliceDetails? Slice { get; init; }

    public ClaimDetails? Claim { get; init; }

    public static string IdOf(string kind, string space, string name) => $"{kind}/{space}/{name}";

    public static string IdOf(KubernetesObject value) =>
        IdOf(value.Kind.Name, value.Metadata.Namespace, value.Metadata.Name);

    public static ObjectRow Of(KubernetesObject value, Verdict state) => new(
        value.Kind.Name, value.Metadata.Namespace, value.Metadata.Name, state with { Why = Verdict.Shorten(state.Why) })
    {
        Created = value.Metadata.CreationTimestamp,
        IsIntended = Intention.IsMarked(value.Metadata),
        Owner = value.Metadata.OwnerReferences?.Find(static owner => owner.Controller == true) is { } owner
            ? IdOf(owner.Kind, owner.Kind == "Node" ? "" : value.Metadata.Namespace, owner.Name)
            : null,
    };
}

internal sealed record ContainerRow(string Name, string Image);

/// <param name="Updated">The number of pods with the newest template.</param>
internal sealed record RolloutCounts(int Desired, int Ready, int Updated, int Total);

/// <param name="Node">Empty until it is scheduled.</param>
/// <param name="Container">The container whose log says most.</param>
/// <param name="Sources">The ids of the ConfigMaps and Secrets that it reads.</param>
internal sealed record PodDetails(string Node, int Restarts, string Container, IReadOnlyList<string> Sources)
{
    /// <summary>That container has ended with an error, so its log may say why.</summary>
    public bool HasCrashed { get; init; }

    /// <summary>The names of the claims that it mounts.</summary>
    public IReadOnlyList<string> Claims { get; init; } = [];
}

internal sealed record ServiceDetails(IReadOnlyDictionary<string, string> Selector, bool HasPorts);

/// <param name="IsReady">Whether the Service has a ready endpoint.</param>
/// <param name="HasPorts">False if its pods lack the ports that the Service names.</param>
internal sealed record SliceDetails(bool IsReady, bool HasPorts);

/// <param name="Volume">Empty unless it is bound, or asks for one by name.</param>
/// <param name="HasNode">The scheduler has chosen where its volume is to be.</param>
internal sealed record ClaimDetails(string ClassName, string Volume, bool HasNode);

/// <summary>What it offers to pods, in cores, bytes and pods.</summary>
internal sealed record NodeDetails(string Address, string Version, double Cpu, double Memory, long Pods);
