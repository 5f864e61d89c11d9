using System.CommandLine;
using System.Net;

namespace Keelson.Cli.Tools;

/// <summary>Where an API server is reached, for each command that has one.</summary>
internal static class ApiAddressFlags
{
    public static Option<string> Bound { get; } = RoleOptions.Text(
        "--bind-address", "127.0.0.1", "Where the API server listens, with TLS; 0.0.0.0 or :: for every address.")
        .Accepting(IsAddress, "an IP address");

    public static Option<string> Advertised { get; } = new Option<string>("--advertise-address")
    {
        Description = "The IP address by which others reach it: its certificate and admin.kubeconfig name it.",
    }.Accepting(IsAddress, "an IP address");

    public static IPAddress ReadBound(ParseResult flags) => IPAddress.Parse(flags.GetRequiredValue(Bound));

    public static IPAddress? ReadAdvertised(ParseResult flags) =>
        flags.GetValue(Advertised) is { } address ? IPAddress.Parse(address) : null;

    private static bool IsAddress(string text) => IPAddress.TryParse(text, out _);
}
