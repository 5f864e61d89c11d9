using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;

namespace Keelson.Machines.Status;

/// <summary>
/// Finds nodes that send through VXLAN to nodes that expect plain routes. A machine may have its own value of the
/// setting, or may have gone back alone from a change of it.
/// </summary>
internal static class BackendDiagnosis
{
    private const string Auto = "auto";
    private const string Routes = "routes";
    private const string Vxlan = "vxlan";

    /// <summary>The value of <see cref="MachineReport.PodNetwork"/>.</summary>
    public static string? FindValue(MachineRecord? record) => record?.LastValues
        ?.Where(static each => $"--{each.Name}" == FlagNames.PodNetwork && each.Value != StoredSettings.Default)
        .Select(static each => each.Value).FirstOrDefault(Auto);

    public static IEnumerable<Finding> Of(MachineFacts facts)
    {
        HashSet<string> nodes = [.. facts.Nodes.Select(static node => node.Name)];
        ILookup<string, string> byValue = facts.Machines
            .Where(each => nodes.Contains(each.Name) && each.Report?.PodNetwork is Vxlan or Auto or Routes)
            .ToLookup(static each => each.Report!.PodNetwork!, static each => each.Name);
        string[] others = [.. byValue[Auto], .. byValue[Routes]];
        if (others.Length == 0 || !byValue.Contains(Vxlan))
        {
            yield break;
        }

        // Between two networks, auto chooses VXLAN too.
        HashSet<string> working = [.. ExchangeDiagnosis.ListWorkingPairs(facts.Checks)];
        if (byValue[Vxlan].All(one => others.Any(other => working.Contains(Finding.Pair(one, other)))))
        {
            yield break;
        }

        yield return Finding.Warn(
            "network",
            "the nodes differ in pod-network, so their pods may not be able to talk: "
                + string.Join("; ", byValue.Select(static same => $"{same.Key} on {Finding.List(same)}")),
            "unless a change is under way, run `keelson config set pod-network=VALUE` with the value for all, and "
                + $"remove pod-network from any machine's {FlagNames.OwnSettings}");
    }
}
