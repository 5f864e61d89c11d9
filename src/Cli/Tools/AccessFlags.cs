using System.CommandLine;
using Keelson.ApiServer.Access.Options;

namespace Keelson.Cli.Tools;

/// <summary>Authentication and authorization for an API server, with kube-apiserver's flags.</summary>
internal static class AccessFlags
{
    private static readonly Option<string?> Authentication = new("--authentication-config")
    {
        Description = "Issuers of ID tokens, in an AuthenticationConfiguration. Changes of the file count at once.",
    };

    private static readonly Option<bool?> Anonymous = new("--anonymous-auth")
    {
        Description = "With false, clients without credentials may not even read health and version.",
    };

    private static readonly Option<string?> TokenWebhook = new("--authentication-token-webhook-config-file")
    {
        Description = "A kubeconfig that names a webhook, which gets a TokenReview for each unknown token.",
    };

    private static readonly Option<string> TokenVersion = Version("--authentication-token-webhook-version");

    private static readonly Option<string> TokenTtl = RoleOptions.Duration(
        "--authentication-token-webhook-cache-ttl", "2m0s", "How long its answers are remembered.");

    private static readonly Option<string?> Authorization = new("--authorization-config")
    {
        Description = "Who decides on requests, in an AuthorizationConfiguration. Changes of the file count at once.",
    };

    private static readonly Option<string[]> Modes = FlagLists.Create(
        "--authorization-mode",
        "Who decides, in turn: Node, RBAC, Webhook, AlwaysAllow or AlwaysDeny. Otherwise Node,RBAC.");

    private static readonly Option<string?> Webhook = new("--authorization-webhook-config-file")
    {
        Description = "A kubeconfig that names the webhook of that mode, which gets SubjectAccessReviews.",
    };

    private static readonly Option<string> WebhookVersion = Version("--authorization-webhook-version");

    private static readonly Option<string> AllowedTtl = RoleOptions.Duration(
        "--authorization-webhook-cache-authorized-ttl", "5m0s", "How long it is remembered that it allowed.");

    private static readonly Option<string> DeniedTtl = RoleOptions.Duration(
        "--authorization-webhook-cache-unauthorized-ttl", "30s", "How long its other answers are remembered.");

    public static void AddTo(Command command)
    {
        Option[] ofModes = [Modes, Webhook, WebhookVersion, AllowedTtl, DeniedTtl];
        Option[] all =
        [
            Authentication, .. OidcFlags.All, Anonymous, TokenWebhook, TokenVersion, TokenTtl, Authorization,
            .. ofModes, .. RequestHeaderFlags.All, .. ServiceAccountFlags.All,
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

    private static Option<string> Version(string name) =>
        RoleOptions.Text(name, "v1beta1", "The version of its reviews: v1 or v1beta1.")
            .Accepting(static text => text is "v1" or "v1beta1", "v1 or v1beta1");
}
