using Keelson.ApiServer.Access.Options;

namespace Keelson.Cli.Flags;

/// <summary>One issuer of ID tokens without a file, by the flags of kube-apiserver.</summary>
internal static class OidcFlags
{
    private static readonly Option<string?> Issuer = Define.Flag<string?>(
        "--oidc-issuer-url", "HTTPS URL of the OpenID Connect issuer.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Client = Define.Flag<string?>(
        "--oidc-client-id", "Client ID that tokens must have as their audience.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> CAFile = Define.File(
        "--oidc-ca-file", "CA bundle for verifying the issuer. Defaults to the host's.")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string> NameClaim =
        Define.Text("--oidc-username-claim", "sub", "Claim to use as the user name.").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> NamePrefix = Define.Flag<string?>(
        "--oidc-username-prefix",
        "Prefix for user names; - for none. Defaults to ISSUER#, except for the email claim.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> GroupsClaim = Define.Flag<string?>(
        "--oidc-groups-claim", "Claim to use as the user's groups.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> GroupsPrefix =
        Define.Flag<string?>("--oidc-groups-prefix", "Prefix for group names.").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Required = Define.Flag<string[]>(
        "--oidc-required-claim", "CLAIM=VALUE that tokens must contain. Can be repeated.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Algorithms = Define.Flag<string[]>(
        "--oidc-signing-algs", "Accepted signing algorithms. Defaults to RS256.")
        .Shared(FlagSharing.ComparedValue);

    public static Option[] All =>
        [Issuer, Client, CAFile, NameClaim, NamePrefix, GroupsClaim, GroupsPrefix, Required, Algorithms];

    public static string? Validate(CommandResult flags) =>
        flags.FindGiven(All) is { } given && (flags.FindGiven(Issuer) is null || flags.FindGiven(Client) is null)
            ? $"with {given.Name}, both {Issuer.Name} and {Client.Name} are needed"
        : flags.GetResult(Required)?.Tokens.FirstOrDefault(static token => token.Value.Split('=') is [_] or ["", ..])
            is { } bad ? $"{Required.Name} takes CLAIM=VALUE, not \"{bad.Value}\""
        : null;

    public static OidcOptions? Read(ParseResult flags) => flags.GetValue(Issuer) is not { } issuer ? null
        : new(issuer, flags.GetValue(Client)!)
        {
            CaFile = flags.GetValue(CAFile),
            UsernameClaim = flags.GetRequiredValue(NameClaim),
            UsernamePrefix = flags.GetValue(NamePrefix) ?? "",
            GroupsClaim = flags.GetValue(GroupsClaim) ?? "",
            GroupsPrefix = flags.GetValue(GroupsPrefix) ?? "",
            RequiredClaims =
            [
                .. from pair in flags.GetValue(Required) ?? []
                   let parts = pair.Split('=', 2, StringSplitOptions.TrimEntries)
                   select (parts[0], parts[1]),
            ],
            Algorithms = flags.ReadList(Algorithms) is [_, ..] named ? named : ["RS256"],
        };
}
