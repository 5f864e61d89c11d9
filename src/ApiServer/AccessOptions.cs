using Keelson.ApiServer.Tokens;

namespace Keelson.ApiServer.Access.Options;

/// <summary>External authenticators and authorizers (docs/operations/api-access.md).</summary>
public sealed record AccessOptions
{
    internal const string AlwaysAllow = "AlwaysAllow";

    /// <summary>An AuthenticationConfiguration, which is reloaded while the server runs; null for none.</summary>
    public string? AuthenticationFile { get; init; }

    /// <summary>A single issuer, in place of an authentication configuration file.</summary>
    public OidcOptions? Oidc { get; init; }

    /// <summary>
    /// Whether anonymous requests are accepted. Null leaves it to that file; if that does not say, they are accepted.
    /// </summary>
    public bool? AllowsAnonymous { get; init; }

    /// <summary>Authenticates the tokens that no other authenticator accepts; null for none.</summary>
    public ReviewWebhookOptions? TokenWebhook { get; init; }

    /// <summary>Whether the tokens in kube-system's bootstrap secrets are accepted. Machines join with them.</summary>
    public bool AllowsBootstrapTokens { get; init; } = true;

    /// <summary>Null if no proxy may name users.</summary>
    public RequestHeaderOptions? RequestHeaders { get; init; }

    public ServiceAccountOptions ServiceAccounts { get; init; } = new();

    /// <summary>An AuthorizationConfiguration, which is reloaded while the server runs; null for none.</summary>
    public string? AuthorizationFile { get; init; }

    /// <summary>The types of authorizers in their order, instead of that file. Empty for Node and RBAC.</summary>
    public IReadOnlyList<string> AuthorizationModes { get; init; } = [];

    /// <summary>The webhook of the authorization mode Webhook.</summary>
    public ReviewWebhookOptions? AuthorizationWebhook { get; init; }

    /// <summary>
    /// Turns the path of a webhook's kubeconfig into its address and a handler that has the credentials. It throws
    /// <see cref="IOException"/> or <see cref="FormatException"/> if it cannot.
    /// </summary>
    public Func<string, (Uri Url, HttpMessageHandler Handler)> ReadKubeconfig { get; init; } = static path =>
        throw new FormatException($"{path} cannot be read: set {nameof(AccessOptions)}.{nameof(ReadKubeconfig)}");
}
