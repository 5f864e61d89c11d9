using System.Text;
using System.Text.Json;
using Keelson.Client.Connections;
using Keelson.Client.Elections;
using Keelson.Hosting.Text;
using Keelson.Scheduler.Configuration;

namespace Keelson.Hosting.Scheduling;

/// <summary>A scheduler's configuration file, checked (scheduler, apis/config/validation).</summary>
internal sealed record SchedulerSetup(SchedulerConfiguration Configuration)
{
    private const string Version = "kubescheduler.config.k8s.io/v1";

    /// <summary>Null if the file names none. For a scheduler in a process of its own, like the election.</summary>
    public string? Kubeconfig { get; init; }

    /// <summary>Changes the usual election as the file says; gives null if there shall be none.</summary>
    public Func<LeaderElectionOptions, LeaderElectionOptions?> Elect { get; init; } = static usual => usual;

    /// <exception cref="FormatException">The file cannot be read, or is invalid.</exception>
    public static SchedulerSetup Read(string path)
    {
        try
        {
            SchedulerFile? file = YamlDocument.ToJson(File.ReadAllText(path), path).Deserialize(
                SchedulerJson.Default.SchedulerFile);
            return file is { ApiVersion: Version, Kind: "KubeSchedulerConfiguration" }
                ? new(ConfigurationOf(file))
                {
                    Kubeconfig = file.ClientConnection?.Kubeconfig is [_, ..] given ? given : null,
                    Elect = ElectionOf(file.LeaderElection ?? new()),
                }
                : throw new FormatException($"expected a KubeSchedulerConfiguration of {Version}");
        }
        catch (Exception exception) when (exception
            is JsonException or FormatException or IOException or UnauthorizedAccessException)
        {
            throw new FormatException($"{path}: {Settings.Describe(exception)}", exception);
        }
    }

    private static SchedulerConfiguration ConfigurationOf(SchedulerFile file)
    {
        IReadOnlyList<SchedulerFile.ExtenderSection> extenders = file.Extenders ?? [];
        string[] ignored =
        [
            .. extenders.SelectMany(static each => each.ManagedResources ?? [])
                .Where(static resource => resource.IgnoredByScheduler).Select(static resource => resource.Name),
        ];
        SchedulerProfile[] profiles = [.. (file.Profiles is [_, ..] given ? given : [new()]).Select(
            profile => ProfileOf(profile, file, ignored))];
        Settings.Require(
            profiles.DistinctBy(static each => each.Name).Count() == profiles.Length,
            "profiles",
            "a different schedulerName for each");
        Settings.Require(file.PodInitialBackoffSeconds > 0, "podInitialBackoffSeconds", "at least 1");
        Settings.Require(
            file.PodMaxBackoffSeconds >= file.PodInitialBackoffSeconds,
            "podMaxBackoffSeconds",
            "at least podInitialBackoffSeconds");
        Settings.Require(
            extenders.Count(static each => each.BindVerb.Length > 0) <= 1, "extenders", "at most one with a bindVerb");
        return new SchedulerConfiguration
        {
            Profiles = profiles,
            Extenders = [.. extenders.Select(ExtenderOf)],
            InitialBackoff = TimeSpan.FromSeconds(file.PodInitialBackoffSeconds),
            MaxBackoff = TimeSpan.FromSeconds(file.PodMaxBackoffSeconds),
        };
    }

    private static SchedulerProfile ProfileOf(SchedulerFile.ProfileSection given, SchedulerFile file, string[] ignored)
    {
        var profile = new SchedulerProfile
        {
            Name = given.SchedulerName ?? SchedulerProfile.DefaultName,
            PercentageOfNodesToScore = given.PercentageOfNodesToScore ?? file.PercentageOfNodesToScore,
        };
        Settings.Require(profile.PercentageOfNodesToScore is >= 0 and <= 100, "percentageOfNodesToScore", "0 to 100");
        profile = (given.PluginConfig ?? []).Aggregate(
            PluginChoice.Apply(profile, given.Plugins), PluginArguments.Apply);
        return profile with { IgnoredResources = [.. profile.IgnoredResources, .. ignored] };
    }

    private static Extender ExtenderOf(SchedulerFile.ExtenderSection given)
    {
        Settings.Require(
            Uri.TryCreate(given.UrlPrefix, UriKind.Absolute, out Uri? url) && url.Scheme is "http" or "https",
            "urlPrefix",
            "an HTTP or HTTPS URL");
        Settings.Require(
            given.PrioritizeVerb.Length == 0 || given.Weight > 0,
            "weight",
            "at least 1 for an extender with a prioritizeVerb");
        SchedulerFile.Tls tls = given.TlsConfig ?? new();
        var extender = new Extender(new ServerAccess
        {
            Server = url!,
            // As upstream has it.
            SkipsVerification = tls.Insecure || (given.EnableHttps && tls is { CaFile: "", CaData: null }),
            ServerName = tls.ServerName,
            CABundle = PemOf(tls.CaData, tls.CaFile),
            Certificate = PemOf(tls.CertData, tls.CertFile),
            Key = PemOf(tls.KeyData, tls.KeyFile),
            IsWebhook = true,
        })
        {
            FilterVerb = given.FilterVerb,
            PrioritizeVerb = given.PrioritizeVerb,
            PreemptVerb = given.PreemptVerb,
            BindVerb = given.BindVerb,
            Weight = given.Weight,
            HasNodeCache = given.NodeCacheCapable,
            IsIgnorable = given.Ignorable,
            ManagedResources = [.. (given.ManagedResources ?? []).Select(static resource => resource.Name)],
        };
        return Settings.DurationOf(given.HttpTimeout, "httpTimeout") is { Ticks: > 0 } timeout
            ? extender with { Timeout = timeout }
            : extender;
    }

    private static PemSource PemOf(byte[]? data, string file) =>
        data is not null ? new(Encoding.UTF8.GetString(data)) : file.Length > 0 ? PemSource.Read(file) : PemSource.None;

    private static Func<LeaderElectionOptions, LeaderElectionOptions?> ElectionOf(SchedulerFile.Election given)
    {
        Settings.Require(given.ResourceLock == "leases", "resourceLock", "leases");
        TimeSpan? Read(string? text, string field) => text is null ? null : Settings.DurationOf(text, field);
        (TimeSpan? lease, TimeSpan? renewal, TimeSpan? retry) =
            (Read(given.LeaseDuration, "leaseDuration"), Read(given.RenewDeadline, "renewDeadline"), Read(
                given.RetryPeriod, "retryPeriod"));
        LeaderElectionOptions Change(LeaderElectionOptions usual) => usual with
        {
            Name = given.ResourceName.Length > 0 ? given.ResourceName : usual.Name,
            Namespace = given.ResourceNamespace.Length > 0 ? given.ResourceNamespace : usual.Namespace,
            LeaseDuration = lease ?? usual.LeaseDuration,
            RenewDeadline = renewal ?? usual.RenewDeadline,
            RetryPeriod = retry ?? usual.RetryPeriod,
        };
        LeaderElectionOptions times = Change(new() { Namespace = "", Name = "", Identity = "" });
        Settings.Require(
            !given.LeaderElect || (times.LeaseDuration > times.RenewDeadline
                && times.RenewDeadline > times.RetryPeriod * 1.2 && times.RetryPeriod.Ticks > 0),
            "leaderElection",
            "leaseDuration > renewDeadline > 1.2 retryPeriod > 0");
        return usual => given.LeaderElect ? Change(usual) : null;
    }
}
