using System.CommandLine;
using System.CommandLine.Parsing;
using Keelson.ApiServer.Access.Options;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>One issuer of ID tokens without a file, by the flags of kube-apiserver.</summary>
internal static class OidcFlags
{
    private static readonly Option<string?> Issuer = Text(
        "--oidc-issuer-url", "An issuer of ID tokens (OpenID Connect), with https.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Client =
        Text("--oidc-client-id", "The audience that tokens must have.").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Authorities = Text(
        "--oidc-ca-file", "The authorities of its certificate, instead of the machine's.")
        .Shared(FlagSharing.ComparedFile);

    private static readonly Option<string> NameClaim = Define.Text(
        "--oidc-username-claim", "sub", "The claim that has the user's name.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> NamePrefix = Text(
        "--oidc-username-prefix", "Goes before names; - for nothing. Otherwise the issuer and #, except for email.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> GroupsClaim =
        Text("--oidc-groups-claim", "The claim that has the groups.").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> GroupsPrefix =
        Text("--oidc-groups-prefix", "Goes before each group.").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Required = Define.Flag<string[]>(
        "--oidc-required-claim", "CLAIM=VALUE that tokens must have; may be repeated.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string[]> Algorithms = Define.Flag<string[]>(
        "--oidc-signing-algs", "How tokens may be signed, with commas between; otherwise RS256.")
        .Shared(FlagSharing.ComparedValue);

    public static Option[] All =>
        [Issuer, Client, Authorities, NameClaim, NamePrefix, GroupsClaim, GroupsPrefix, Required, Algorithms];

    public static string? FindFault(CommandResult flags) =>
        flags.FindGiven(All) is { } given && (flags.FindGiven(Issuer) is null || flags.FindGiven(Client) is null)
            ? $"with {given.Name}, both {Issuer.Name} and {Client.Name} are needed"
        : flags.GetResult(Required)?.Tokens.FirstOrDefault(static one => one.Value.Split('=') is [_] or ["", ..])
            is { } bad ? $"{Required.Name} takes CLAIM=VALUE, not \"{bad.Value}\""
        : null;

    public static OidcOptions? Read(ParseResult flags) => flags.GetValue(Issuer) is not { } issuer ? null
        : new(issuer, flags.GetValue(Client)!)
        {
            CaFile = flags.GetValue(Authorities),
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

    private static Option<string?> Text(string name, string description) => Define.Flag<string?>(name, description);
}
