using Keelson.ApiServer.Tokens;
using Keelson.Base.Codec;

namespace Keelson.Cli.Flags;

/// <summary>What the tokens of service accounts say, by the flags of kube-apiserver.</summary>
internal static class ServiceAccountFlags
{
    private static readonly ServiceAccountOptions Defaults = new();

    private static readonly Option<string[]> Issuers = Define.Flag<string[]>(
        "--service-account-issuer",
        $"Token issuer. Repeat to accept earlier issuers. Defaults to {Defaults.Issuers[0]}.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Audiences = Define.Flag<string[]>(
        "--api-audiences", "Accepted token audiences. Defaults to the issuers.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> KeyFiles = Define.Flag<string[]>(
        "--service-account-key-file", "Extra keys or certificates for verifying tokens. Can be repeated.")
        .AsPath(PathKind.Unchecked)
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string> Keys = Define.Flag<string>(
        "--service-account-jwks-uri", "JWKS URL to advertise instead of this server's.")
        .Accepting(
            static text => Uri.TryCreate(text, UriKind.Absolute, out Uri? url) && url.Scheme == "https",
            "a URL with https")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> LifetimeMax = Define.Text(
        "--service-account-max-token-expiration", "0", "Maximum token lifetime; 0 for no limit.")
        .AcceptingDuration(
            static lifetime => lifetime.TotalHours is 0 or >= 1, "0 for no limit, or a duration of at least 1h")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<bool> Extends = Define.Flag<bool>(
        "--service-account-extend-token-expiration", "Extend pod tokens from one hour to one year.")
        .WithDefault(true)
        .Shared(FlagSharing.ComparedValue);

    public static Option[] All => [Issuers, Audiences, KeyFiles, Keys, LifetimeMax, Extends];

    public static string? Validate(CommandResult flags) =>
        Array.Find([Issuers, KeyFiles], option =>
            flags.GetResult(option)?.Tokens.Any(static token => token.Value.Trim().Length == 0) == true) is { } empty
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
