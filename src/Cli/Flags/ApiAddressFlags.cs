using System.Net;
using Keelson.ApiServer;
using Keelson.Base.Codec;

namespace Keelson.Cli.Flags;

/// <summary>Where an API server is reached, for each command that has one.</summary>
internal static class ApiAddressFlags
{
    public static Option<string> Bound { get; } = Define.Text(
        FlagNames.BindAddress, "127.0.0.1", "IP address to listen on. Use 0.0.0.0 or :: to accept other machines.")
        .Accepting(IsAddress, "an IP address");

    public static Option<string> Advertised { get; } = Define.Flag<string>(
        FlagNames.AdvertiseAddress, "IP address to advertise to clients and other machines.")
        .Accepting(IsAddress, "an IP address");

    public static Option<string[]> Names { get; } = Define.Flag<string[]>(
        "--tls-san", "Extra DNS names and IP addresses for the serving certificate, comma-separated.")
        .Shared(FlagSharing.Masters)
        .Validating(static result =>
            result.Tokens.SelectMany(static token => Split(token.Value))
                .FirstOrDefault(static name => !IsName(name)) is { } bad
                ? $"{result.Option.Name} takes DNS names and IP addresses, not \"{bad}\""
                : null);

    public static Option<bool> InsecureNodes { get; } = Define.Flag<bool>(
        "--kubelet-insecure-tls", "Do not verify kubelet certificates for logs and exec.")
        .Shared(FlagSharing.Masters);

    public static ApiServerOptions WithTls(this ApiServerOptions options, ParseResult flags) => options with
    {
        ExtraNames = [.. (flags.GetValue(Names) ?? []).SelectMany(Split).Select(IPText.Expand)],
        TrustsUnknownNodes = flags.GetValue(InsecureNodes),
    };

    public static IPAddress ReadBound(ParseResult flags) => Parse(flags.GetRequiredValue(Bound));

    public static IPAddress? ReadAdvertised(ParseResult flags) =>
        flags.GetValue(Advertised) is { } address ? Parse(address) : null;

    public static bool IsAddress(string text) => IPText.TryParse(IPText.Expand(text), out _);

    public static IPAddress Parse(string text) => IPText.Parse(IPText.Expand(text));

    public static bool IsName(string text) => IsAddress(text)
        || (text.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '.' or '*')
            && Uri.CheckHostName(text is ['*', '.', .. var domain] ? domain : text) == UriHostNameType.Dns);

    private static string[] Split(string names) => names.Split(',', StringSplitOptions.TrimEntries);
}
