using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Configs;

/// <summary>What the configuration of containers depends on, beside the pod's spec.</summary>
internal sealed record PodInputs
{
    /// <summary>The ConfigMaps that the pod's spec names and that exist.</summary>
    public IReadOnlyDictionary<string, ConfigMap> ConfigMaps { get; init; } = new Dictionary<string, ConfigMap>();

    /// <inheritdoc cref="ConfigMaps"/>
    public IReadOnlyDictionary<string, Secret> Secrets { get; init; } = new Dictionary<string, Secret>();

    /// <summary>The services that containers get environment variables for.</summary>
    public IReadOnlyList<Service> Services { get; init; } = [];

    /// <summary>Tokens of the pod's service account, by what they are for.</summary>
    public IReadOnlyDictionary<TokenPurpose, string> Tokens { get; init; } = new Dictionary<TokenPurpose, string>();

    /// <summary>
    /// The files that the container's variables come from, if they exist; null on a node without files.
    /// </summary>
    public IReadOnlyDictionary<(string Volume, string Path), string?>? EnvFiles { get; init; }

    /// <summary>The ids of the images that the container mounts, by volume.</summary>
    public IReadOnlyDictionary<string, string> VolumeImages { get; init; } = new Dictionary<string, string>();

    /// <summary>The environment variables from device plugins.</summary>
    public IReadOnlyList<KeyValuePair<string, string>> DeviceVariables { get; init; } = [];

    public IReadOnlyList<string> PodAddresses { get; init; } = [];

    public IReadOnlyList<string> HostAddresses { get; init; } = [];

    /// <summary>What a container without limits can use.</summary>
    public IReadOnlyDictionary<string, Quantity> Allocatable { get; init; } = new Dictionary<string, Quantity>();

    /// <summary>When the node first saw the pod.</summary>
    public DateTimeOffset SeenAt { get; init; }

    public MachineSupport Machine { get; init; } = new();

    /// <summary>The sandbox's Linux namespaces, and a debug container's target.</summary>
    public PodNamespaces Namespaces { get; init; } = new();

    /// <summary>What runs the pod's containers.</summary>
    public HandlerSupport Handler { get; init; } = new("");

    /// <summary>Where the node has seccomp profiles.</summary>
    public string SeccompFolder { get; init; } = "";

    /// <inheritdoc cref="NodeSettings.HasDefaultSeccomp"/>
    public bool HasDefaultSeccomp { get; init; }
}
