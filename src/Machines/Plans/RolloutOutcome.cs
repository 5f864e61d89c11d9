using Keelson.Hosting.Local.Life;
using Keelson.Machines.Status;

namespace Keelson.Machines.Plans;

/// <summary>
/// The machines that a rollout has not given its release. The plan cannot tell: it has only the last failure,
/// none that came after a late machine's turn, and no machine that took no part.
/// </summary>
internal sealed class RolloutOutcome(RolloutPlan plan, MachineFacts facts)
{
    /// <summary>Each machine that has refused the release or has gone back, with its reason.</summary>
    public IEnumerable<string> Failures =>
        from machine in facts.Machines
        let progress = RolloutRules.ProgressOf(machine, plan.Release)
        where progress?.Phase is RolloutPhase.Refused or RolloutPhase.Returning or RolloutPhase.Returned
            && machine.Report?.Version != plan.Release.Version
        select $"{machine.Name}: {progress.Reason}";

    /// <summary>The machines that take part and respond, and neither have the release nor say why.</summary>
    public IEnumerable<string> Stragglers =>
        from machine in facts.Machines
        where machine.Report is { } report && report.Version != plan.Release.Version
            && FindExclusion(machine, plan.Release) is null
        where RolloutRules.ProgressOf(machine, plan.Release) switch
        {
            null => plan.Release.IsProgram,
            var progress => progress.Phase is RolloutPhase.Checking or RolloutPhase.Checked or RolloutPhase.Trying,
        }
        select machine.Name;

    /// <summary>A sentence for each reason for which machines are still to be changed by hand.</summary>
    public IEnumerable<string> Omissions =>
        from machine in facts.Machines
        where !machine.IsKubelet && machine.Report?.Version != plan.Release.Version
        group machine.Name by FindExclusion(machine, plan.Release) into same
        where same.Key is not null
        select $"{Finding.List(same)}: left out, because {same.Key}";

    /// <summary>Why a machine takes no part in a rollout; null if it does.</summary>
    public static string? FindExclusion(ClusterMachine machine, Release release)
    {
        if (machine.IsKubelet)
        {
            return "it is a kubelet";
        }

        if (machine.Report is { } report)
        {
            return release.FindExclusion(report);
        }

        return machine.Response.IsUnsupported ? machine.Response.Error!.Text : null;
    }
}
