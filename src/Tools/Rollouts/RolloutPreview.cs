using Keelson.Hosting.Local;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;

namespace Keelson.Tools.Rollouts;

/// <summary>What a rollout would do with each machine, and why it must not begin.</summary>
internal sealed class RolloutPreview(MachineFacts facts, Release release)
{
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
            return $"this master takes no part, because {reason}: use another, or upgrade {RolloutWords.ByHand}";
        }

        if (release.First is { } first && !Present.Any(each => each.Name == first && each.Role == MachineRole.Node))
        {
            string[] nodes = [.. from each in Present where each.Role == MachineRole.Node select each.Name];
            return $"--first takes a node that responds and takes part, not {first}; "
                + (nodes is [] ? "this cluster has none beside its masters" : $"those are {Finding.List(nodes)}");
        }

        ClusterMachine[] members = [.. facts.Machines.Where(static machine => machine.Role != MachineRole.Node)];
        if (members.Where(member => member.Report?.Version != release.Version)
            .FirstOrDefault(member => FindExclusion(member) is not null) is { } manual)
        {
            return release.Words.ObstacleOf(manual.Name, FindExclusion(manual)!);
        }

        return Present.Select(facts.JudgeStop).FirstOrDefault(static each => each.Awaited.Count > 0) is { } verdict
            ? $"a restart would cost the store its majority: first bring back {verdict.DescribeAwaited()}, "
                + "or let that leave"
            : null;
    }

    public string Describe()
    {
        IEnumerable<string> lines =
            from machine in facts.Machines
            orderby RolloutRules.RankOf(machine, facts, release), machine.Name != release.First
            group machine.Name by (Role: DescribeRole(machine), Fate: DescribeFate(machine)) into same
            select Finding.Printable($"  {same.Key.Role,-9}{Finding.List(same)}: {same.Key.Fate}");
        string pause = Present.Any(machine => !facts.JudgeStop(machine).KeepsMajority)
            ? $" With {(facts.Store?.IsExternal == true ? "one master" : "fewer than three votes in the store")}, the "
                + "API pauses during each master's restart."
            : "";
        return $"The {release.Words.Title}, in this order:\n{string.Join('\n', lines)}\n"
            + $"{release.Words.Effects}{pause}\n";
    }

    private string? FindExclusion(ClusterMachine machine) => RolloutOutcome.FindExclusion(machine, release);

    private string DescribeFate(ClusterMachine machine) => (FindExclusion(machine), machine.Report) switch
    {
        ({ } reason, _) => $"left out, because {reason}",
        (_, null) => $"no response; {release.Words.AbsentFate}",
        (_, var report) => release.Words.FateOf(report.Version) + (machine.Name == release.First ? ", alone" : ""),
    };

    private string DescribeRole(ClusterMachine machine) =>
        machine.Role == MachineRole.Master && machine.Name == facts.Store?.Leader ? "leader" : machine.Role.Noun();
}
