using System.Diagnostics.Metrics;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication.Oidc;
using Keelson.ApiServer.Transport.Certificates;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>The issuers, webhooks and proxies that an operator has added. Each is null if there is none.</summary>
/// <exception cref="FormatException">A configuration is invalid.</exception>
internal sealed class AuthenticationSources(
    AccessOptions options, ClientTrust users, Meter meter, TimeProvider time, ILogger logger)
{
    public OidcAuthenticator? Issuers { get; } =
        options is { AuthenticationFile: null, Oidc: null } ? null : new(options, meter, time, logger);

    public TokenWebhook? Tokens { get; } = options.TokenWebhook is null ? null : new(options, time, logger);

    public RequestHeaders? Proxies { get; } =
        options.RequestHeaders is { } headers ? new(headers, users, time, logger) : null;

    /// <summary>
    /// Whether anonymous requests are accepted. Never in the mode AlwaysAllow, where they could do everything.
    /// </summary>
    public bool AllowsAnonymous(string path) => Issuers?.Anonymous is { } section
        ? section.Enabled
            && (section.Conditions.Count == 0 || section.Conditions.Exists(condition => condition.Path == path))
        : options.AllowsAnonymous != false && !options.AuthorizationModes.Contains(AccessOptions.AlwaysAllow);
}
