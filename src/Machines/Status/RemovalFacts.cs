using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Hosting.Local;

namespace Keelson.Machines.Status;

/// <summary>What a master knows of the machines that were deleted or removed.</summary>
/// <param name="Records">See <see cref="MachineRegister.ListAsync"/>.</param>
/// <param name="Former">See <see cref="RevokedMachine.ReadFormer"/>.</param>
internal sealed record RemovalFacts(IReadOnlyList<KnownMachine> Records, IReadOnlyList<RevokedMachine> Former)
{
    private const string Topic = "nodes";

    private readonly Dictionary<string, KnownMachine> _byName = Records.ToDictionary(static record => record.Name);

    /// <summary>The names whose removal the last restore has undone. A repeated removal has a later revision.</summary>
    public string[] Undone =>
    [
        .. from machine in Former
           where (_byName.GetValueOrDefault(machine.Name)?.ShutOutAfter ?? -1) < machine.After
           select machine.Name,
    ];

    /// <summary>Right after a restore: the nodes that have a certificate which their restored record lacks.</summary>
    public string[] Refused =>
    [
        .. from machine in Former
           where machine.Certificate is { } hash
               && _byName.GetValueOrDefault(machine.Name) is { ShutOutAfter: not null } record
               && !record.Certificates.Contains(hash)
           select machine.Name,
    ];

    public static async Task<RemovalFacts> ReadAsync(ApiClient admin, string directory, CancellationToken deadline) =>
        new(await new MachineRegister(admin).ListAsync(deadline), RevokedMachine.ReadFormer(directory));

    public static IEnumerable<Finding> Diagnose(MachineFacts facts)
    {
        if (facts is { IsNode: true, Unknown.Kind: FailureKind.Removed })
        {
            yield return Finding.Error(
                MachineDiagnosis.OwnTopic,
                "it was removed from the cluster, or another machine has joined under its name",
                "when it runs, it stops its pods and deletes its keys. To bring it back, run the line here that "
                    + "`keelson token create` prints on a master");
        }

        string[] away =
            [.. from node in facts.Nodes where node is { IsAutonomous: true, Error: not null } select node.Name];
        if (away.Length > 0 && !facts.IsNode)
        {
            yield return Finding.Warn(
                Topic,
                $"autonomous, so their pods may be running and are not replaced: {Finding.List(away)}",
                "nothing, if such a node is only offline. Make sure that it is off before you remove it or delete its "
                    + "Node, because its pods then start elsewhere");
        }

        foreach (Finding finding in facts.Removals?.DiagnoseRecords(facts) ?? [])
        {
            yield return finding;
        }
    }

    private IEnumerable<Finding> DiagnoseRecords(MachineFacts facts)
    {
        string[] deleted =
        [
            .. Records.Where(static record => record is { HoldsRanges: true, IsRemoved: false })
                .Select(static record => record.Name).Except(facts.Nodes.Select(static node => node.Name))
                .Order(StringComparer.Ordinal),
        ];
        string[] running =
            [.. deleted.Intersect(facts.Machines.SelectMany(static master => master.Report?.Tunnels ?? []))];
        if (running.Length > 0)
        {
            yield return Finding.Warn(
                Topic,
                $"running, but without pods, because the Node was deleted: {Finding.List(running)}",
                "to bring it back, run `systemctl restart keelson` there. To remove it for good, run "
                    + facts.Command("leave", running[0])).About(running);
        }

        if (deleted.Length > running.Length)
        {
            yield return Finding.Ok(
                Topic,
                "deleted, but with a valid certificate and a pod range until `keelson leave`: "
                    + Finding.List(deleted.Except(running)));
        }

        if (Undone is [var first, ..] undone)
        {
            yield return Finding.Warn(
                Topic,
                "since the restore, the certificates of removed or replaced machines work again: "
                    + Finding.List(undone),
                $"run {facts.Command("leave", first, "--now", "--forgotten")}, and the same for each other. If you "
                    + $"trust those machines, delete {HintFile.RevokedBeforeRestore.PathIn(facts.Directory)} instead");
        }
    }
}
