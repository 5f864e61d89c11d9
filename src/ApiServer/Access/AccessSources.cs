using Keelson.ApiServer.Access.Delegation;
using Keelson.ApiServer.Access.Oidc;
using Keelson.ApiServer.Access.Options;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Access;

/// <summary>The issuers, webhooks and proxies that an operator has added. Each is null if there is none.</summary>
/// <exception cref="FormatException">A configuration is invalid.</exception>
internal sealed class AccessSources(AccessOptions options, Authority users, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    public OidcAuthenticator? Issuers { get; } =
        options is { AuthenticationFile: null, Oidc: null } ? null : new(options, time, logger);

    public TokenWebhook? Tokens { get; } = options.TokenWebhook is null ? null : new(options, time, logger);

    public RequestHeaders? Proxies { get; } =
        options.RequestHeaders is { } headers ? new(headers, users, time, logger) : null;

    public AuthorizerChain? Authorizers { get; } = AuthorizerChain.Create(options, time, logger);

    /// <summary>
    /// Whether anonymous requests are accepted. Never in the mode AlwaysAllow, where they could do everything.
    /// </summary>
    public bool AllowsAnonymous(string path) => Issuers?.Anonymous is { } section
        ? section.Enabled && (section.Conditions.Count == 0 || section.Conditions.Exists(one => one.Path == path))
        : options.AllowsAnonymous != false && !options.AuthorizationModes.Contains(AuthorizerStep.AlwaysAllow);

    /// <summary>Polls their files and keys for changes until the server stops.</summary>
    public Task RunAsync(ServerLoops loops) => Task.WhenAll(
        Issuers is null ? Task.CompletedTask : loops.RunAsync(stop => RepeatAsync(Issuers.PollAsync, stop)),
        Authorizers is null ? Task.CompletedTask : loops.RunAsync(stop => RepeatAsync(Authorizers.PollAsync, stop)));

    private async Task RepeatAsync(Func<Task> poll, CancellationToken stop)
    {
        while (true)
        {
            await poll().WaitAsync(stop);
            await Task.Delay(Interval, time, stop);
        }
    }
}
