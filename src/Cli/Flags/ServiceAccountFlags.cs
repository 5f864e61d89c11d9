using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.ApiServer.Tokens;
using Keelson.Base.Codec;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>What the tokens of service accounts say, by the flags of kube-apiserver.</summary>
internal static class ServiceAccountFlags
{
    private static readonly ServiceAccountOptions Defaults = new();

    private static readonly Option<string[]> Issuers = Define.Flag<string[]>(
        "--service-account-issuer",
        $"The issuer in tokens, otherwise {Defaults.Issuers[0]}. Repeat it for former ones that are still accepted.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Audiences = Define.Flag<string[]>(
        "--api-audiences", "The audiences of tokens for the API server; otherwise the issuers.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> KeyFiles = Define.Flag<string[]>(
        "--service-account-key-file", "Further RSA keys whose tokens are accepted, as a former one; may be repeated.")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string> Keys = Define.Flag<string>(
        "--service-account-jwks-uri",
        "Where those who verify tokens are told to fetch the keys, instead of this server.")
        .Accepting(
            static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme == "https",
            "a URL with https")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> LifetimeMax = Define.Text(
        "--service-account-max-token-expiration", "0", "Whoever asks for a longer life of a token gets this one.")
        .Accepting(
            static text => GoDuration.TryParse(text, out TimeSpan lifetime) && lifetime.TotalHours is 0 or >= 1,
            "0 for no limit, or a time from 1h on")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<bool> Extends = Define.Flag<bool>(
        "--service-account-extend-token-expiration",
        "The tokens of pods last a year; with false, the hour that is asked for.")
        .WithDefault(true)
        .Shared(FlagSharing.ComparedValue);

    public static Option[] All => [Issuers, Audiences, KeyFiles, Keys, LifetimeMax, Extends];

    public static string? FindFault(CommandResult flags) =>
        Array.Find([Issuers, KeyFiles], option =>
            flags.GetResult(option)?.Tokens.Any(static one => one.Value.Trim().Length == 0) == true) is { } empty
            ? $"{empty.Name} got an empty value: is a variable not set?"
            : null;

    public static ServiceAccountOptions Read(ParseResult flags) => new()
    {
        Issuers = flags.GetValue(Issuers) is [_, ..] issuers ? issuers : Defaults.Issuers,
        Audiences = flags.ReadList(Audiences),
        KeyFiles = flags.GetValue(KeyFiles) ?? [],
        KeysUrl = flags.GetValue(Keys) is { } url ? new Uri(IPText.Expand(url)) : null,
        LifetimeMax = flags.ReadDuration(LifetimeMax),
        ExtendsLifetime = flags.GetValue(Extends),
    };
}
