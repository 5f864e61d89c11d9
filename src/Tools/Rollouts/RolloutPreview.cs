using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Tools.Rollouts;

/// <summary>What a rollout would do with each machine, and why it must not begin.</summary>
internal sealed class RolloutPreview(MachineFacts facts, Release release)
{
    private const string ByHand = "as \"Upgrade by hand\" in the manual says";

    /// <summary>Those that have answered, and take part.</summary>
    public IEnumerable<ClusterMachine> Present =>
        facts.Machines.Where(machine => machine.Report is not null && FindExclusion(machine) is null);

    /// <summary>Those that may take part once they respond.</summary>
    public IEnumerable<ClusterMachine> Absent =>
        facts.Machines.Where(machine => machine.Report is null && FindExclusion(machine) is null);

    /// <summary>Null if the rollout may begin.</summary>
    public string? FindObstacle()
    {
        if (facts.DescribeRetired() is { } retired)
        {
            return retired;
        }

        if (facts.HeldBy is not null || facts.Unknown is not null || facts.Rivals.Count > 0
            || facts.Machines.FirstOrDefault(facts.IsOwn)?.Report is not { } own)
        {
            return "the cluster is not well: `keelson status` says what to do first";
        }

        if (facts.IsRotating)
        {
            return "a rotation of the cluster's keys is under way: finish it with `keelson rotate`";
        }

        if (release.IsProgram && own.UpgradeExclusion is { } reason)
        {
            return $"this master takes no part, because {reason}: use another, or upgrade {ByHand}";
        }

        ClusterMachine[] members = [.. facts.Machines.Where(static machine => machine.Role != MachineRole.Node)];
        if (members.Where(member => member.Report?.Version != release.Version)
            .FirstOrDefault(member => FindExclusion(member) is not null) is { } manual)
        {
            return release.IsProgram
                ? $"{manual.Name} cannot be upgraded from here, because {FindExclusion(manual)}. No node may be newer "
                    + $"than it, so upgrade it first, {ByHand}"
                : $"{manual.Name} cannot take settings from its cluster, because {FindExclusion(manual)}";
        }

        return Present.Select(facts.JudgeStop).FirstOrDefault(static each => each.Awaited.Count > 0) is { } verdict
            ? $"a restart would cost the store its majority: first start {verdict.DescribeAwaited()}, or let that leave"
            : null;
    }

    public string Describe()
    {
        IEnumerable<string> lines =
            from machine in facts.Machines
            orderby RolloutRules.RankOf(machine, facts)
            group machine.Name by (Role: DescribeRole(machine), Fate: DescribeFate(machine)) into same
            select Finding.Printable($"  {same.Key.Role,-9}{Finding.List(same)}: {same.Key.Fate}");
        string pause = Present.Any(machine => !facts.JudgeStop(machine).KeepsMajority)
            ? $" With {(facts.Store?.IsExternal == true ? "one master" : "fewer than three votes in the store")}, the "
                + "API pauses during each master's restart."
            : "";
        string effects = release switch
        {
            { IsProgram: true } => "Pods keep running, and the Kubernetes version stays.",
            { ChangesNetwork: true } => "Pods keep running, but cannot talk between changed and unchanged nodes.",
            _ => "Pods keep running.",
        };
        return $"The {release.Title}, in this order:\n{string.Join('\n', lines)}\n{effects}{pause}\n";
    }

    private string? FindExclusion(ClusterMachine machine) => RolloutOutcome.FindExclusion(machine, release);

    private string DescribeFate(ClusterMachine machine) => (FindExclusion(machine), machine.Report) switch
    {
        ({ } reason, _) => $"left out, because {reason}",
        (_, null) => $"no response; {(release.IsProgram ? "upgraded" : "changed")} when it is back",
        (_, var report) => release.IsProgram ? $"from {report.Version}" : "restarts if the change concerns it",
    };

    private string DescribeRole(ClusterMachine machine) =>
        machine.Role == MachineRole.Master && machine.Name == facts.Store?.Leader ? "leader" : machine.Role.Noun();
}
