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

    /// <summary>How often a guard has begun to try the new program.</summary>
    public int Tries { get; init; }

    /// <summary>Whether the cluster's upgrade has ended, so that the guard may no longer go back.</summary>
    public bool IsOver { get; init; }

    [JsonIgnore]
    public bool IsChanging => Phase is RolloutPhase.Trying or RolloutPhase.Returning;

    [JsonIgnore]
    public RolloutProgress Progress => new(Release.Id, Phase, Reason ?? "");

    /// <summary>The same unless the machine has the new program, and may still go back.</summary>
    /// <param name="reason">Null if another machine has failed.</param>
    public UpgradeState TurnBack(string? reason) => Phase is RolloutPhase.Trying or RolloutPhase.Upgraded && !IsOver
        ? this with { Phase = RolloutPhase.Returning, Reason = reason }
        : this;

    /// <summary>The same while the guard changes the program.</summary>
    public UpgradeState End() => IsChanging ? this : this with { IsOver = true };
}
