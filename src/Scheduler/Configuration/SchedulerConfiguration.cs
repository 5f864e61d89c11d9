using Keelson.Base;

namespace Keelson.Scheduler.Configuration;

/// <summary>What a KubeSchedulerConfiguration decides about the placement of pods.</summary>
internal sealed record SchedulerConfiguration
{
    /// <summary>Pods that name none of them are left to other schedulers.</summary>
    public IReadOnlyList<SchedulerProfile> Profiles { get; init; } = [SchedulerProfile.Default];

    public IReadOnlyList<Extender> Extenders { get; init; } = [];

    /// <summary>The wait after a pod's first failed attempt.</summary>
    public TimeSpan InitialBackoff { get; init; } = TimeSpan.FromSeconds(1);

    public TimeSpan MaxBackoff { get; init; } = TimeSpan.FromSeconds(10);

    public ExponentialBackoff Backoff => new(InitialBackoff, MaxBackoff);

    public static SchedulerConfiguration Named(string name) =>
        new() { Profiles = [SchedulerProfile.Default with { Name = name }] };
}
