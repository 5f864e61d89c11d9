using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>Diagnoses, on a master, what the other machines say of themselves.</summary>
internal static class ClusterDiagnosis
{
    private const string Topic = "machines";
    private const string Second = "two clusters";

    /// <summary>All masters report these alike, so this one's line is enough.</summary>
    private static readonly string[] ClusterTopics = ["keys", "upgrade"];

    /// <summary>This is no warning, because it passes by itself. An obstacle that does not is a trouble.</summary>
    public static IEnumerable<Finding> OfEncryption(MachineFacts facts)
    {
        if (facts.Machines.Any(static machine => machine.Report is { AwaitsEncryption: true }))
        {
            yield return Finding.Ok(
                "encryption",
                "Secrets are still stored in plain text. They are encrypted once no upgrade is under way, and every "
                    + "token for joining a master has expired or is deleted: see `keelson token list`");
        }
    }

    /// <summary>Many machines have one problem, and then share a line.</summary>
    public static IEnumerable<Finding> OfOthers(MachineFacts facts)
    {
        ClusterMachine[] others = [.. facts.Machines.Where(machine => !facts.IsOwn(machine))];
        string[] said = [.. TaskDiagnosis.Of(facts).Select(static own => own.Topic).Intersect(ClusterTopics)];
        IEnumerable<IGrouping<Finding, string>> problems =
            from machine in others
            from finding in machine.Report?.Findings ?? []
            where !said.Contains(finding.Topic)
            group machine.Name by finding;
        foreach (IGrouping<Finding, string> same in problems)
        {
            yield return same.Key with
            {
                Topic = same.Key.Topic == MachineDiagnosis.OwnTopic ? Topic : same.Key.Topic,
                Text = $"on {Finding.List(same)}: {same.Key.Text}",
                Advice = $"there: {same.Key.Advice}",
                Machines = [.. same],
            };
        }

        foreach (ClusterMachine off in others.Where(static each => each.Response == MachineResponse.OfStoppedMaster))
        {
            yield return Finding.Warn(
                Topic,
                $"the master {off.Name} does not run",
                $"start it; if it is gone for good, {facts.Command("leave", off.Name)}").About(off.Name);
        }

        IEnumerable<IGrouping<MachineResponse, string>> silent =
            from machine in others
            where machine is { Report: null, IsDown: false, IsKubelet: false }
            group machine.Name by machine.Response;
        foreach (IGrouping<MachineResponse, string> same in silent)
        {
            yield return Finding.Warn(
                Topic,
                $"the state of {Finding.List(same)} is unknown: {same.Key.Error}",
                same.Key.IsUnsupported
                    ? "stop it, and start this release there, as \"Upgrading\" in the manual says"
                    : "`keelson status` there shows it; if that is well, open the cluster's ports between the two"
                        + facts.Reconnect()).About(same);
        }
    }

    /// <summary>A node knows masters of two clusters if some have missed a restore, or if it has itself.</summary>
    public static IEnumerable<Finding> OfNodesClusters(MachineFacts facts)
    {
        if (facts.FormerServers is [var first, ..])
        {
            yield return Finding.Error(
                Second,
                $"the cluster that a restore has replaced still runs at {Finding.List(facts.FormerServers)}, and this "
                    + "node refuses to join it",
                "`keelson status` on the restored master says what to do. Only if that other cluster is to continue, "
                    + $"run {facts.Command("reconnect", first)}");
        }

        // The later one is not always the right one: it may be a trial of a backup.
        string[] clusters =
        [
            .. from server in facts.Servers
               where facts.IsNode && server.GenerationBegan is not null
               group server.Address by server.GenerationBegan into same
               orderby same.Key
               select Finding.List(same),
        ];
        if (clusters.Length > 1)
        {
            yield return Finding.Error(
                Second,
                $"this node may use any of the masters of two clusters: {string.Join(", and the later ", clusters)}",
                $"run {facts.Command("reconnect", "ADDRESS:PORT")} with the one that is to continue, and stop an "
                    + "unwanted later one");
        }
    }

    /// <summary>Clients cannot tell two clusters with the same keys apart, and one's writes will be lost.</summary>
    public static IEnumerable<Finding> OfRivals(MachineFacts facts)
    {
        if (facts is { IsVirtualAddressTaken: true, IsLockedOut: false })
        {
            yield return Finding.Error(
                Second,
                "a cluster with other keys responds at this one's virtual IP",
                $"stop that cluster, or give one of the two another {FlagNames.VirtualIP} on all its masters");
        }

        foreach ((string address, MachineReport? rival) in facts.Rivals)
        {
            if (rival is null)
            {
                yield return Finding.Error(
                    Second,
                    $"a machine older than 0.6.0 at {address} still runs the former cluster, whose writes will be lost",
                    "stop it, and install this release there. Then run the line of "
                        + $"{facts.Command("token", "create", "--master")}, or of --arbiter, there with --rejoin");
                continue;
            }

            string token = $"--{rival.Role.Noun()}";
            if (rival.HeldBy is not null)
            {
                yield return Finding.Warn(
                    Topic,
                    $"{rival.Name} at {address} has stopped for the restore, and has not rejoined yet",
                    $"run {facts.Command("token", "create", token)}, and its line on {rival.Name} with --rejoin");
            }
            else if (rival.ClusterBegan > facts.ClusterBegan)
            {
                yield return Finding.Error(
                    Second,
                    $"{rival.Name} at {address} runs a cluster that was restored or forced after this one began",
                    $"to join it, run `keelson token create --master` on {rival.Name}, and its line here with "
                        + "--rejoin; that loses the writes made here since. Otherwise stop that cluster");
            }
            else
            {
                yield return Finding.Error(
                    Second,
                    $"{rival.Name} at {address} still runs the former cluster, whose writes will be lost",
                    "if this cluster is only a trial of the backup, do nothing. To replace that one, run "
                        + $"{facts.Command("token", "create", token)}, and its line on {rival.Name} with --rejoin");
            }
        }
    }
}
