using System.Net;

namespace Keelson.Cli.Flags;

/// <summary>The flag for a master or node behind a 1:1 NAT, as in most clouds.</summary>
internal static class PublicAddressFlag
{
    public static Option<string> Option { get; } = Define.Flag<string>(
        FlagNames.PublicAddress, "IP address at which other networks reach this machine through a 1:1 NAT.")
        .Accepting(IsReachable, "the IP address of a machine");

    public static IPAddress? Read(ParseResult flags) =>
        flags.GetValue(Option) is { } text ? ApiAddressFlags.Parse(text) : null;

    private static bool IsReachable(string text) => ApiAddressFlags.IsAddress(text)
        && ApiAddressFlags.Parse(text) is var address
        && !IPAddress.IsLoopback(address) && address.GetAddressBytes().Any(static part => part != 0);
}
