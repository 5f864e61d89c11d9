using System.CommandLine;
using Keelson.Hosting.Machines;

namespace Keelson.Cli.Flags;

/// <summary>How <c>keelson join</c> tells the command that it runs that the user has not fixed the address.</summary>
internal static class AddressTrackingFlag
{
    public static Option<string?> JoinedDirectory { get; } = new("--track-address-of") { Hidden = true };

    public static AddressTracking Read(ParseResult flags, string directory, bool hasDefaultAddress) =>
        flags.GetValue(JoinedDirectory) is { } joined
            ? new(joined, AddressOrigin.Joined)
            : new(directory, hasDefaultAddress ? AddressOrigin.DefaultRoute : AddressOrigin.Fixed);
}
