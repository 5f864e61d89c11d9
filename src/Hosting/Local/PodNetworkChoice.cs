using Keelson.Hosting.Flags;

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
        bool usesWireGuard = HintFile.Flags.IsIn(directory)
            ? IsChosenBy(FlagSet.Parse(HintFile.Flags.Read(directory)))
            : HintFile.BeginsEncrypted.IsIn(directory)
                || (given.Has(FlagNames.PublicAddress)
                    && !(OwnFiles.HasStore(directory) || given.Has(FlagNames.StoreUrls)));
        return usesWireGuard ? [new(FlagNames.PodNetwork, WireGuard)] : [];
    }

    /// <summary>Otherwise the store of a first start that fails would pass for that of an existing cluster.</summary>
    public static void RecordFirstStart(string directory, FlagSet flags)
    {
        if (IsChosenBy(flags) && !OwnFiles.HasStore(directory) && !HintFile.Flags.IsIn(directory))
        {
            HintFile.BeginsEncrypted.Write(directory, []);
        }
    }

    /// <summary>The recorded flags say the same from now on.</summary>
    public static void EndFirstStart(string directory) => OwnFiles.Delete(directory, [HintFile.BeginsEncrypted.Name]);

    private static bool IsChosenBy(FlagSet flags) => flags.Find(FlagNames.PodNetwork) == WireGuard;
}
