using System.CommandLine;
using Keelson.ApiServer.Access.Options;
using Keelson.Hosting.Flags;

namespace Keelson.Cli.Flags;

/// <summary>Authentication and authorization for an API server, with kube-apiserver's flags.</summary>
internal static class AccessFlags
{
    private static readonly Option<string?> Authentication = Define.Flag<string?>(
        "--authentication-config",
        "Issuers of ID tokens, in an AuthenticationConfiguration. Changes of the file count at once.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static _ => true);

    private static readonly Option<bool?> Anonymous = Define.Flag<bool?>(
        "--anonymous-auth", "With false, clients without credentials may not even read health and version.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> TokenWebhook = Define.Flag<string?>(
        "--authentication-token-webhook-config-file",
        "A kubeconfig that names a webhook, which gets a TokenReview for each unknown token.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> TokenVersion =
        Version("--authentication-token-webhook-version").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> TokenTtl = Define.Duration(
        "--authentication-token-webhook-cache-ttl", "2m0s", "How long its answers are remembered.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Authorization = Define.Flag<string?>(
        "--authorization-config",
        "Who decides on requests, in an AuthorizationConfiguration. Changes of the file count at once.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static _ => true);

    private static readonly Option<string[]> Modes = Define.Flag<string[]>(
        "--authorization-mode",
        "Who decides, in turn: Node, RBAC, Webhook, AlwaysAllow or AlwaysDeny. Otherwise Node,RBAC.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Webhook = Define.Flag<string?>(
        "--authorization-webhook-config-file",
        "A kubeconfig that names the webhook of that mode, which gets SubjectAccessReviews.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> WebhookVersion =
        Version("--authorization-webhook-version").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> AllowedTtl = Define.Duration(
        "--authorization-webhook-cache-authorized-ttl", "5m0s", "How long it is remembered that it allowed.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> DeniedTtl = Define.Duration(
        "--authorization-webhook-cache-unauthorized-ttl", "30s", "How long its other answers are remembered.")
        .Shared(FlagSharing.ComparedValue);

    public static void AddTo(Command command)
    {
        Option[] ofModes = [Modes, Webhook, WebhookVersion, AllowedTtl, DeniedTtl];
        Option[] all =
        [
            Authentication, Authorization, Anonymous, .. OidcFlags.All, .. RequestHeaderFlags.All, TokenWebhook,
            TokenVersion, TokenTtl, .. ofModes, .. ServiceAccountFlags.All,
        ];
        Array.ForEach(all, command.Options.Add);
        command.Validators.Add(flags =>
        {
            string? Conflict(Option file, Option[] others) =>
                flags.FindGiven(file) is not null && flags.FindGiven(others) is { } other
                    ? $"{file.Name} and {other.Name} exclude each other: say it in the file"
                    : null;
            if ((Conflict(Authentication, OidcFlags.All) ?? Conflict(Authorization, ofModes)
                ?? OidcFlags.FindFault(flags) ?? RequestHeaderFlags.FindFault(flags)
                ?? ServiceAccountFlags.FindFault(flags)) is { } fault)
            {
                flags.AddError(fault);
            }
        });
    }

    public static AccessOptions Read(ParseResult flags) => new()
    {
        AuthenticationFile = flags.GetValue(Authentication),
        Oidc = OidcFlags.Read(flags),
        AllowsAnonymous = flags.GetValue(Anonymous),
        TokenWebhook = flags.GetValue(TokenWebhook) is not { } tokens ? null : new(
            tokens, flags.GetRequiredValue(TokenVersion), flags.ReadDuration(TokenTtl), flags.ReadDuration(TokenTtl)),
        RequestHeaders = RequestHeaderFlags.Read(flags),
        ServiceAccounts = ServiceAccountFlags.Read(flags),
        AuthorizationFile = flags.GetValue(Authorization),
        AuthorizationModes = flags.ReadList(Modes),
        AuthorizationWebhook = flags.GetValue(Webhook) is not { } webhook ? null : new(
            webhook,
            flags.GetRequiredValue(WebhookVersion),
            flags.ReadDuration(AllowedTtl),
            flags.ReadDuration(DeniedTtl)),
        ReadKubeconfig = WebhookKubeconfig.Read,
    };

    private static Option<string> Version(string name) => Define.Text(
        name, "v1beta1", "The version of its reviews: v1 or v1beta1.")
        .Accepting(static text => text is "v1" or "v1beta1", "v1 or v1beta1");
}
