using System.Text.Json.Serialization;
using Keelson.Hosting.Local.Life;

namespace Keelson.Machines.Plans;

/// <summary>A machine's record of its latest upgrade. It has all that the guard needs, which asks no cluster.</summary>
/// <param name="Program">The file that the service runs.</param>
/// <param name="Directory">The service's data directory.</param>
internal sealed record UpgradeState(Release Release, RolloutPhase Phase, string Program, string Directory)
{
    /// <inheritdoc cref="RolloutProgress.Reason"/>
    public string? Reason { get; init; }

    /// <summary>The hash of the package to install; null unless the program is a package's.</summary>
    public string? Package { get; init; }

    /// <summary>The node that was ready before, and has to be again; null for none.</summary>
    public string? Node { get; init; }

    /// <summary>How often a guard has started in this phase, which it does at each boot.</summary>
    public int Tries { get; init; }

    /// <summary>Whether the cluster's upgrade has ended, so that the guard may no longer go back.</summary>
    public bool IsOver { get; init; }

    /// <summary>The <see cref="Evidence"/> that this machine has gathered against the release.</summary>
    public int Suspicion { get; init; }

    /// <summary>Whether it has gone back for something that need not be the release's fault.</summary>
    public bool IsUnproven { get; init; }

    /// <summary>The <see cref="RolloutOrder.Retries"/> that it has followed.</summary>
    public int Retries { get; init; }

    /// <summary>Whether it goes back for one of those, which the masters judge and not the machine.</summary>
    public bool IsRetrying { get; init; }

    /// <summary>When the guard started the previous program again.</summary>
    public DateTimeOffset? ReturnedAt { get; init; }

    [JsonIgnore]
    public bool IsChanging => Phase is RolloutPhase.Trying or RolloutPhase.Returning;

    /// <summary>Whether the machine has the new program, and may still go back.</summary>
    [JsonIgnore]
    public bool IsGuarded => Phase is RolloutPhase.Trying or RolloutPhase.Upgraded && !IsOver;

    /// <summary>Without proof the machine reports no failure, which would take the whole cluster back.</summary>
    [JsonIgnore]
    public RolloutProgress Progress => new(Release.Id, IsUnproven ? RolloutPhase.Checking : Phase, Reason ?? "");

    /// <summary>The same unless it <see cref="IsGuarded"/>.</summary>
    /// <param name="reason">Null if another machine has failed.</param>
    public UpgradeState TurnBack(string? reason, Evidence evidence = Evidence.Proof)
    {
        int sum = Suspicion + (int)evidence;
        return IsGuarded
            ? this with
            {
                Phase = RolloutPhase.Returning,
                Reason = reason,
                Suspicion = sum,
                IsUnproven = sum < (int)Evidence.Proof,
            }
            : this;
    }

    /// <summary>The same while the guard changes the program.</summary>
    public UpgradeState End() => IsChanging ? this : this with { IsOver = true, IsUnproven = false };
}

/// <summary>How much a failure says against a release. Two hints are a proof (decision 60).</summary>
internal enum Evidence
{
    /// <summary>It happens with any release, as when a site loses its connection or its power.</summary>
    None,

    Hint,
    Proof,
}
