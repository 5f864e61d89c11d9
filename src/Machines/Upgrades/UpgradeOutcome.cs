using Keelson.Machines.Status;

namespace Keelson.Machines.Upgrades;

/// <summary>
/// The machines that an upgrade has not brought to its version. The plan cannot tell: it has only the last failure,
/// none that came after a late machine's turn, and no machine that took no part.
/// </summary>
internal sealed class UpgradeOutcome(UpgradePlan plan, MachineFacts facts)
{
    /// <summary>Each machine that has refused the new program or has gone back, with its reason.</summary>
    public IEnumerable<string> Failures =>
        from machine in facts.Machines
        let progress = UpgradeRules.ProgressOf(machine, plan.Release)
        where progress?.Phase is UpgradePhase.Refused or UpgradePhase.Returning or UpgradePhase.Returned
            && machine.Report?.Version != plan.Release.Version
        select $"{machine.Name}: {progress.Reason}";

    /// <summary>A sentence for each reason for which machines are still to be upgraded by hand.</summary>
    public IEnumerable<string> Omissions =>
        from machine in facts.Machines
        where !machine.IsKubelet && machine.Report?.Version != plan.Release.Version
        group machine.Name by FindExclusion(machine) into same
        where same.Key is not null
        select $"{Finding.List(same)}: left out, because {same.Key}";

    /// <summary>Why a machine takes no part in upgrades; null if it does.</summary>
    public static string? FindExclusion(ClusterMachine machine)
    {
        if (machine.IsKubelet)
        {
            return "it is a kubelet";
        }

        return machine.Response.IsUnsupported ? machine.Response.Error!.Text : machine.Report?.UpgradeExclusion;
    }
}
