using Keelson.ApiServer.Access.Options;

namespace Keelson.Cli.Flags;

/// <summary>Authentication and authorization for an API server, with kube-apiserver's flags.</summary>
internal static class AccessFlags
{
    private static readonly Option<string?> Authentication = Define.File(
        "--authentication-config", "AuthenticationConfiguration file with JWT issuers. Reloaded on change.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static _ => true);

    private static readonly Option<bool?> Anonymous = Define.Flag<bool?>(
        "--anonymous-auth", "Set to false to reject anonymous requests, even for health and version.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> TokenWebhook = Define.File(
        "--authentication-token-webhook-config-file", "Kubeconfig of a TokenReview webhook.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> TokenVersion =
        Version("--authentication-token-webhook-version").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> TokenTtl = Define.Duration(
        "--authentication-token-webhook-cache-ttl", "2m0s", "How long to cache the token webhook's responses.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Authorization = Define.File(
        "--authorization-config", "AuthorizationConfiguration file. Reloaded on change.")
        .Shared(FlagSharing.ComparedFile, isReloaded: static _ => true);

    private static readonly Option<string[]> Modes = Define.Flag<string[]>(
        "--authorization-mode",
        "Ordered list of authorizers: Node, RBAC, Webhook, AlwaysAllow, AlwaysDeny. Defaults to Node,RBAC.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string?> Webhook = Define.File(
        "--authorization-webhook-config-file", "Kubeconfig of the SubjectAccessReview webhook for the Webhook mode.")
        .Shared(FlagSharing.ComparedKubeconfig);

    private static readonly Option<string> WebhookVersion =
        Version("--authorization-webhook-version").Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> AllowedTtl = Define.Duration(
        "--authorization-webhook-cache-authorized-ttl", "5m0s", "How long to cache responses that allow a request.")
        .Shared(FlagSharing.ComparedValue);

    private static readonly Option<string> DeniedTtl = Define.Duration(
        "--authorization-webhook-cache-unauthorized-ttl",
        "30s",
        "How long to cache responses that do not allow a request.")
        .Shared(FlagSharing.ComparedValue);

    public static void AddTo(Command command)
    {
        Option[] ofModes = [Modes, Webhook, WebhookVersion, AllowedTtl, DeniedTtl];
        command.AddFlags(HelpGroup.Access, Authentication, Authorization, Anonymous);
        command.AddFlags(HelpGroup.Oidc, OidcFlags.All);
        command.AddFlags(HelpGroup.RequestHeaders, RequestHeaderFlags.All);
        command.AddFlags(HelpGroup.Access, [TokenWebhook, TokenVersion, TokenTtl, .. ofModes]);
        command.AddFlags(HelpGroup.ServiceAccounts, ServiceAccountFlags.All);
        command.AddCheck(flags =>
            FindConflict(flags, Authentication, OidcFlags.All) ?? FindConflict(flags, Authorization, ofModes)
            ?? OidcFlags.Validate(flags) ?? RequestHeaderFlags.Validate(flags) ?? ServiceAccountFlags.Validate(flags));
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

    private static string? FindConflict(CommandResult flags, Option file, Option[] others) =>
        flags.FindGiven(file) is not null && flags.FindGiven(others) is { } other
            ? $"{file.Name} and {other.Name} are mutually exclusive: use the file"
            : null;

    private static Option<string> Version(string name) => Define.Text(
        name, "v1beta1", "API version sent to the webhook: v1 or v1beta1.")
        .Accepting(static text => text is "v1" or "v1beta1", "v1 or v1beta1");
}
