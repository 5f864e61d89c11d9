using System.Diagnostics.Metrics;
using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Configuration;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// The authorizers that a file or flags name, in their order. The file is reloaded when it changes (kubernetes,
/// pkg/kubeapiserver/authorizer).
/// </summary>
internal sealed class AuthorizerChain
{
    private readonly WatchedFile? _file;
    private readonly Func<byte[], AuthorizerStep[]> _compile;
    private volatile AuthorizerStep[] _steps;

    private AuthorizerChain(AccessOptions options, Meter meter, TimeProvider time, ILogger logger)
    {
        _file = options.AuthorizationFile is { } path
            ? new WatchedFile(path, ReloadMetrics.AuthorizationPrefix, meter, time, logger)
            : null;
        var series = new NamedSeries<WebhookSeries>(name => new(meter, name));
        Dictionary<string, NamedSeries<DecisionSeries>> decisions = AuthorizerStep.Types.ToDictionary(
            static type => type,
            type => new NamedSeries<DecisionSeries>(name => new(meter, new(type) { Name = name })));
        AuthorizerStep[] Counted(AuthorizerStep[] steps) =>
            [.. steps.Select(step => step with { Decisions = decisions[step.Type].Find(step.Name) })];
        _compile = content => Counted(new AuthorizerRules(options, series, time, logger).Compile(content));
        _steps = _file is null ? Counted(OfModes(options, meter, time, logger)) : _compile(_file.Content);
    }

    public IReadOnlyList<AuthorizerStep> Steps => _steps;

    /// <summary>Null for Node and RBAC alone, which decide without waiting.</summary>
    /// <exception cref="FormatException">The configuration is invalid.</exception>
    public static AuthorizerChain? Create(AccessOptions options, Meter meter, TimeProvider time, ILogger logger) =>
        options is
        {
            AuthorizationFile: null,
            AuthorizationWebhook: null,
            AuthorizationModes: [] or [AuthorizerStep.Node, AuthorizerStep.Rbac],
        }
            ? null
            : new AuthorizerChain(options, meter, time, logger);

    /// <summary>Reloads the file if it has changed, which drops the cached responses of its webhooks.</summary>
    public Task PollAsync() => _file?.PollAsync(ApplyAsync) ?? Task.CompletedTask;

    private static AuthorizerStep[] OfModes(AccessOptions options, Meter meter, TimeProvider time, ILogger logger)
    {
        IReadOnlyList<string> modes = options.AuthorizationModes;
        ReviewWebhookOptions? hook = options.AuthorizationWebhook;
        if (modes.Intersect(AuthorizerStep.Types).Count() < modes.Count)
        {
            throw new FormatException($"--authorization-mode takes some of {string.Join(", ", AuthorizerStep.Types)}, "
                + $"each once, not \"{string.Join(',', modes)}\"");
        }

        if (modes.Contains(AuthorizerStep.Webhook) != hook is not null)
        {
            throw new FormatException(
                "the mode Webhook of --authorization-mode and --authorization-webhook-config-file need each other");
        }

        WebhookAuthorizer? authorizer = hook is null ? null : new(
            new ReviewClient(options.ReadKubeconfig(hook.Kubeconfig), hook.Version, time, logger)
            {
                Observer = new WebhookSeries(meter, AuthorizerStep.DefaultWebhookName).CreateObserver(failsOpen: true),
            },
            hook,
            time);
        return [.. modes.Select(mode => new AuthorizerStep(mode, mode == AuthorizerStep.Webhook ? authorizer : null))];
    }

    private static HashSet<string> BuiltInTypesOf(AuthorizerStep[] steps) =>
        [.. steps.Where(static step => step.Hook is null).Select(static step => step.Type)];

    private Task ApplyAsync(byte[] content)
    {
        AuthorizerStep[] next = _compile(content);
        _steps = BuiltInTypesOf(next).SetEquals(BuiltInTypesOf(_steps))
            ? next
            : throw new FormatException(
                "an authorizer other than a webhook was added or removed, which requires a restart");
        return Task.CompletedTask;
    }
}
