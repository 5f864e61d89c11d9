using Keelson.Hosting.Local;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;

namespace Keelson.Tools.Upgrades;

/// <summary>What an upgrade would do with each machine, and why it must not begin.</summary>
internal sealed class UpgradePreview(MachineFacts facts, string version)
{
    private const string ByHand = "as \"Upgrade by hand\" in the manual says";

    /// <summary>Those that have answered, and take part.</summary>
    public IEnumerable<ClusterMachine> Present =>
        facts.Machines.Where(static machine => machine.Report is { UpgradeExclusion: null });

    /// <summary>Those that may take part once they respond.</summary>
    public IEnumerable<ClusterMachine> Absent => facts.Machines.Where(
        static machine => machine.Report is null && FindExclusion(machine) is null);

    /// <summary>Null if the upgrade may begin.</summary>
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

        if (own.UpgradeExclusion is { } reason)
        {
            return $"this master takes no part, because {reason}: use another, or upgrade {ByHand}";
        }

        ClusterMachine[] members = [.. facts.Machines.Where(static machine => machine.Role != MachineRole.Node)];
        if (Array.Find(members, member => FindExclusion(member) is not null && member.Report?.Version != version)
            is { } manual)
        {
            return $"{manual.Name} cannot be upgraded from here, because {FindExclusion(manual)}. No node may be newer "
                + $"than it, so upgrade it first, {ByHand}";
        }

        return Present.Select(facts.JudgeStop).FirstOrDefault(static each => each.Awaited.Count > 0) is { } verdict
            ? $"a restart would cost the store its majority: first start {verdict.DescribeAwaited()}, or let that leave"
            : null;
    }

    public string Describe()
    {
        IEnumerable<string> lines =
            from machine in facts.Machines
            orderby UpgradeRules.RankOf(machine, facts)
            group machine.Name by (Role: DescribeRole(machine), Fate: DescribeFate(machine)) into same
            select Finding.Printable($"  {same.Key.Role,-9}{Finding.List(same)}: {same.Key.Fate}");
        string pause = Present.Any(machine => !facts.JudgeStop(machine).KeepsMajority)
            ? $" With {(facts.Store?.IsExternal == true ? "one master" : "fewer than three votes in the store")}, the "
                + "API pauses during each master's restart."
            : "";
        return $"The upgrade to {version}, in this order:\n{string.Join('\n', lines)}\n"
            + $"Pods keep running, and the Kubernetes version stays.{pause}\n";
    }

    private static string? FindExclusion(ClusterMachine machine) => UpgradeOutcome.FindExclusion(machine);

    private static string DescribeFate(ClusterMachine machine)
    {
        if (FindExclusion(machine) is { } reason)
        {
            return $"left out, because {reason}";
        }

        return machine.Report is { } report ? $"from {report.Version}" : "no response; upgraded when it is back";
    }

    private string DescribeRole(ClusterMachine machine) =>
        machine.Role == MachineRole.Master && machine.Name == facts.Store?.Leader ? "leader" : machine.Role.Noun();
}
