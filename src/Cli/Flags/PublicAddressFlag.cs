using System.Net;

namespace Keelson.Cli.Flags;

/// <summary>The flag for a master or node behind a 1:1 NAT, as in most clouds.</summary>
internal static class PublicAddressFlag
{
    public static Option<string> Option { get; } = Define.Flag<string>(
        FlagNames.PublicAddress,
        "IP address or DNS name at which other networks reach this machine through a 1:1 NAT.")
        .Accepting(IsReachable, "the IP address or DNS name of a machine");

    /// <summary>In the form in which it is compared, and written into certificates.</summary>
    public static string? Read(ParseResult flags) => flags.GetValue(Option) is not { } text ? null
        : ApiAddressFlags.IsAddress(text) ? $"{ApiAddressFlags.Parse(text)}"
        : text.TrimEnd('.').ToLowerInvariant();

    private static bool IsReachable(string text) => !ApiAddressFlags.IsAddress(text)
        ? IsName(text.TrimEnd('.'))
        : ApiAddressFlags.Parse(text) is var address
            && !IPAddress.IsLoopback(address) && address.GetAddressBytes().Any(static part => part != 0);

    /// <summary>A name that ends in a number is a mistyped address.</summary>
    private static bool IsName(string text) => ApiAddressFlags.IsName(text) && text[0] != '*'
        && !text.Split('.')[^1].All(char.IsAsciiDigit) && !text.Equals("localhost", StringComparison.OrdinalIgnoreCase);
}
