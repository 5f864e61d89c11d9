using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.Hosting.Scheduling;

/// <summary>
/// A KubeSchedulerConfiguration as it is written (kube-scheduler, config/v1/types.go). Fields that only tune
/// kube-scheduler's own machinery are read and have no effect.
/// </summary>
internal sealed record SchedulerFile(
    string ApiVersion,
    string Kind,
    IReadOnlyList<SchedulerFile.ProfileSection>? Profiles = null,
    IReadOnlyList<SchedulerFile.ExtenderSection>? Extenders = null,
    int PercentageOfNodesToScore = 0,
    int PodInitialBackoffSeconds = 1,
    int PodMaxBackoffSeconds = 10,
    SchedulerFile.Election? LeaderElection = null,
    SchedulerFile.Connection? ClientConnection = null,
    int Parallelism = 0,
    bool EnableProfiling = false,
    bool EnableContentionProfiling = false,
    bool DelayCacheUntilActive = false)
{
    internal sealed record ProfileSection(
        string? SchedulerName = null,
        int? PercentageOfNodesToScore = null,
        IReadOnlyDictionary<string, PluginSet?>? Plugins = null,
        IReadOnlyList<PluginConfig>? PluginConfig = null);

    internal sealed record PluginSet(IReadOnlyList<Weighted>? Enabled = null, IReadOnlyList<Weighted>? Disabled = null);

    /// <summary>A plugin or a resource.</summary>
    internal sealed record Weighted(string Name, int Weight = 0);

    internal sealed record PluginConfig(string Name, JsonElement? Args = null);

    /// <summary>The arguments of all plugins; <see cref="PluginArguments"/> knows which has which.</summary>
    internal sealed record Arguments(
        string? ApiVersion = null,
        string? Kind = null,
        Strategy? ScoringStrategy = null,
        IReadOnlyList<string>? IgnoredResources = null,
        IReadOnlyList<string>? IgnoredResourceGroups = null,
        IReadOnlyList<Weighted>? Resources = null,
        int HardPodAffinityWeight = 1,
        bool IgnorePreferredTermsOfExistingPods = false,
        JsonElement? AddedAffinity = null,
        JsonElement? DefaultConstraints = null,
        string DefaultingType = "System",
        int BindTimeoutSeconds = 600,
        string BindingTimeout = "10m",
        string? FilterTimeout = null,
        int MinCandidateNodesPercentage = 0,
        int MinCandidateNodesAbsolute = 0);

    internal sealed record Strategy(
        string Type = "", IReadOnlyList<Weighted>? Resources = null, Ratio? RequestedToCapacityRatio = null);

    internal sealed record Ratio(IReadOnlyList<Point>? Shape = null);

    internal sealed record Point(int Utilization = 0, int Score = 0);

    internal sealed record ExtenderSection(
        string UrlPrefix,
        string FilterVerb = "",
        string PrioritizeVerb = "",
        string PreemptVerb = "",
        string BindVerb = "",
        int Weight = 0,
        [property: JsonPropertyName("enableHTTPS")] bool EnableHttps = false,
        Tls? TlsConfig = null,
        string HttpTimeout = "0s",
        bool NodeCacheCapable = false,
        IReadOnlyList<ManagedResource>? ManagedResources = null,
        bool Ignorable = false);

    internal sealed record Tls(
        bool Insecure = false,
        string ServerName = "",
        string CertFile = "",
        string KeyFile = "",
        string CaFile = "",
        byte[]? CertData = null,
        byte[]? KeyData = null,
        byte[]? CaData = null);

    internal sealed record ManagedResource(string Name, bool IgnoredByScheduler = false);

    internal sealed record Election(
        bool LeaderElect = true,
        string ResourceName = "",
        string ResourceNamespace = "",
        string ResourceLock = "leases",
        string? LeaseDuration = null,
        string? RenewDeadline = null,
        string? RetryPeriod = null);

    internal sealed record Connection(
        string Kubeconfig = "", string AcceptContentTypes = "", string ContentType = "", double Qps = 0, int Burst = 0);
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(SchedulerFile))]
[JsonSerializable(typeof(SchedulerFile.Arguments))]
internal sealed partial class SchedulerJson : JsonSerializerContext;
