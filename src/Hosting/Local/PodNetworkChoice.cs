using Keelson.Hosting.Flags;
using Keelson.Hosting.Local.Life;

namespace Keelson.Hosting.Local;

/// <summary>
/// Gives WireGuard to a cluster that begins with a public address, because its pods' traffic is going to cross other
/// people's networks. An existing cluster keeps its mode: nodes with and without WireGuard cannot talk.
/// </summary>
internal static class PodNetworkChoice
{
    private const string WireGuard = "wireguard";

    /// <summary>The flag to add for a first master whose cluster gets WireGuard, or has it already.</summary>
    public static FlagSet FindDefault(string directory, FlagSet given)
    {
        if (given.Has(FlagNames.PodNetwork))
        {
            return [];
        }

        // An external store may hold a cluster already, and so does a restored one.
        MachineRecord record = MachineLife.In(directory).Read();
        bool usesWireGuard = record.LastFlags is { } last
            ? IsChosenBy(FlagSet.Parse(last))
            : record.BeginsEncrypted
                || (given.Has(FlagNames.PublicAddress)
                    && !(OwnFiles.HasStore(directory) || given.Has(FlagNames.StoreUrls)));
        return usesWireGuard ? [new(FlagNames.PodNetwork, WireGuard)] : [];
    }

    /// <summary>Otherwise the store of a first start that fails would pass for that of an existing cluster.</summary>
    public static void RecordFirstStart(string directory, FlagSet flags)
    {
        if (IsChosenBy(flags) && !OwnFiles.HasStore(directory))
        {
            MachineLife.In(directory).Change(
                static record => record with { BeginsEncrypted = record.LastFlags is null });
        }
    }

    private static bool IsChosenBy(FlagSet flags) => flags.Find(FlagNames.PodNetwork) == WireGuard;
}
