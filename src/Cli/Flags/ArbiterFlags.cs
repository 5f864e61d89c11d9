using System.Net;
using Keelson.Hosting.Local;
using Keelson.Machines;
using Keelson.StoreServer.Options;

namespace Keelson.Cli.Flags;

/// <summary>The flags with which an arbiter runs: those of a master that concern its store member.</summary>
internal static class ArbiterFlags
{
    private const string Level = "--log-level";

    public static IReadOnlyList<string> Names { get; } =
    [
        FlagNames.NodeName, FlagNames.AdvertiseAddress, FlagNames.BindAddress, FlagNames.PeerPort,
        FlagNames.AutoReplace, "--listen-metrics-urls", Level, UpgradeFlag.Option.Name, FlagNames.OwnSettings,
    ];

    /// <summary>Describes the first flag that an arbiter does not have; null if there is none.</summary>
    /// <param name="flags">Parsed as those of a master.</param>
    public static string? FindError(ParseResult flags) =>
        flags.ReadGiven().FirstOrDefault(static flag => !Names.Contains(flag.Name)) is { } other
            ? $"{other.Name} is not for an arbiter, which takes {string.Join(", ", Names)}"
            : null;

    /// <param name="flags">Parsed as those of a master.</param>
    public static ArbiterOptions Read(ParseResult flags, MachineSettings settings)
    {
        var listen = new IPEndPoint(ApiAddressFlags.ReadBound(flags), MasterFlags.ReadPeerPort(flags));
        StoreServerOptions store = new StoreServerOptions
        {
            Name = MasterFlags.ReadName(flags),
            LogLevel = flags.GetRequiredValue<string>(Level),
        }.WithMasterFlags(flags);
        return new ArbiterOptions(settings.DataDirectory, listen, ApiAddressFlags.ReadAdvertised(flags)!, store)
        {
            AddressTracking = settings.JoinedTracking ?? new(settings.DataDirectory, AddressOrigin.Fixed),
            Upgrades = UpgradeFlag.Read(flags, settings.DataDirectory, endsPods: false),
        };
    }
}
