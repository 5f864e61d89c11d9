using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.Machines.Upgrades;

namespace Keelson.Simulation.Rollouts;

/// <summary>A modelled machine. Times count from the start of the run.</summary>
internal sealed class RolloutMachine(string name, MachineRole role)
{
    public string Name => name;

    public MachineRole Role => role;

    public bool IsMember => role != MachineRole.Node;

    /// <summary>Whether the file of its service is the release.</summary>
    public bool HasRelease { get; set; }

    /// <summary>What its state file says.</summary>
    public UpgradeState? State { get; set; }

    public TimeSpan OffUntil { get; set; }

    public TimeSpan OfflineUntil { get; set; }

    /// <summary>Until then it has a fault that no release has caused.</summary>
    public TimeSpan IllUntil { get; set; }

    /// <summary>When its process began.</summary>
    public TimeSpan Started { get; set; } = TimeSpan.FromHours(-1);

    public TimeSpan LastHeartbeat { get; set; }

    public int Restarts { get; set; }

    public int Mishaps { get; set; }

    /// <summary>Null unless a guard runs.</summary>
    public (GuardRules Rules, TimeSpan Started)? Guard { get; set; }

    /// <summary>Null until its driver has read a plan.</summary>
    public (RolloutPlan Plan, TimeSpan Since, RolloutJudge Judge)? Driver { get; set; }
}
