using Keelson.NodeAgent.Volumes;

namespace Keelson.Machines.Status;

/// <summary>
/// Lists the claims whose node has left, and the data that no claim has. Such data is no fault, but it takes room, and
/// somebody may miss it.
/// </summary>
internal static class VolumeDiagnosis
{
    private const string Topic = "volumes";
    private const int LinesMax = 5;

    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        (string Name, VolumeFolder? Folder)[] machines = facts.IsNode
            ? [(facts.Machine!.Name, facts.VolumeFolder)]
            : [.. facts.Machines.Select(static machine => (machine.Name, machine.Report?.Volumes))];
        IEnumerable<string> released =
            from machine in machines
            from directory in machine.Folder?.Released ?? []
            orderby directory.Until descending
            select Describe(machine.Name, directory);
        IEnumerable<string> orphans =
            from machine in machines
            from path in facts.VolumeNames is { } names ? machine.Folder?.FindOrphans(names) ?? [] : []
            select $"no volume has {path} on {machine.Name}; it stays until you delete it";
        return
        [
            .. facts.Unknown is null ? OfAbsentNodes(facts) : [],
            .. Shorten([.. released], "of deleted claims"),
            .. Shorten([.. orphans], "that no volume has"),
        ];
    }

    private static IEnumerable<Finding> OfAbsentNodes(MachineFacts facts)
    {
        HashSet<string> nodes = [.. facts.Nodes.Select(static node => node.Name)];
        return from directory in facts.BoundDirectories
               where !nodes.Contains(directory.Node)
               group directory.Claim by directory.Node into claims
               select Finding.Warn(
                   Topic,
                   $"pods that use {Finding.List(claims)} stay Pending: the data is on {claims.Key}, which is no "
                       + "longer in the cluster",
                   $"join that machine again as {claims.Key}; or, to start with an empty volume, delete the claim and "
                       + "its pods, and create them again");
    }

    private static string Describe(string machine, ReleasedDirectory directory) => directory.Claim.Length == 0
        ? $"{machine} keeps {directory.Path}, of a deleted claim, while it has room"
        : $"{machine} keeps the data of the deleted claim {directory.Claim} until {directory.Until:u}, for the "
            + $"volumeName {directory.Volume}";

    private static IEnumerable<Finding> Shorten(string[] lines, string what)
    {
        foreach (string line in lines.Take(LinesMax))
        {
            yield return Finding.Ok(Topic, line);
        }

        if (lines.Length > LinesMax)
        {
            yield return Finding.Ok(Topic, $"`-o json` on a master lists {lines.Length - LinesMax} more {what}");
        }
    }
}
