using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.Objects.Rules;
using Microsoft.Extensions.Logging;
using static Keelson.ApiServer.Authorization.Webhooks.AuthorizationConfiguration;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>
/// Checks one AuthorizationConfiguration, and makes its authorizers (apiserver,
/// pkg/apis/apiserver/validation/validation.go; the defaults are in pkg/apis/apiserver/v1/defaults.go).
/// </summary>
internal sealed class AuthorizerRules(
    AccessOptions options, NamedSeries<WebhookSeries> metrics, TimeProvider time, ILogger logger)
{
    private const int ConditionsMax = 64;

    private readonly FieldFaults _errors = new();
    private readonly HashSet<string> _types = [];
    private readonly HashSet<string> _names = [];

    /// <exception cref="FormatException">It is invalid, or a kubeconfig that it names is.</exception>
    public AuthorizerStep[] Compile(byte[] text)
    {
        List<AuthorizerSection> sections =
            ConfigurationText.Parse(text, AuthorizationJson.Default.AuthorizationConfiguration).Authorizers;
        var all = FieldPath.Of("authorizers");
        if (sections.Count == 0)
        {
            _errors.Required(all, "at least one authorization mode must be defined");
        }

        AuthorizerStep[] steps = [.. sections.Select((section, index) => Compile(section, all.At(index)))];
        ConfigurationText.ThrowIfAny(_errors, nameof(AuthorizationConfiguration));
        return steps;
    }

    private AuthorizerStep Compile(AuthorizerSection section, FieldPath field)
    {
        bool isWebhook = section.Type == AuthorizerStep.Webhook;
        CheckChoice(field.Child("type"), section.Type, AuthorizerStep.Types);
        if (!_types.Add(section.Type) && !isWebhook)
        {
            _errors.Duplicate(field.Child("type"), section.Type);
        }

        CheckName(section.Name, field.Child("name"));
        if (isWebhook && section.Webhook is null)
        {
            _errors.Required(field.Child("webhook"), "required when type=Webhook");
        }
        else if (!isWebhook && section.Webhook is not null)
        {
            _errors.Invalid(field.Child("webhook"), "non-null", "may only be specified when type=Webhook");
        }

        WebhookAuthorizer? webhook =
            section.Webhook is { } hook ? Compile(section.Name, hook, field.Child("webhook")) : null;
        return new(section.Type, webhook) { Name = section.Name };
    }

    private void CheckName(string name, FieldPath field)
    {
        if (name.Length == 0)
        {
            _errors.Required(field);
        }
        else if (!_names.Add(name))
        {
            _errors.Duplicate(field, name);
        }
        else if (Names.FaultsOfSubdomain(name) is { Count: > 0 } found)
        {
            _errors.Invalid(field, name, $"authorizer name is invalid: {string.Join(", ", found)}");
        }
    }

    /// <summary>Null if the file has errors.</summary>
    private WebhookAuthorizer? Compile(string name, WebhookSection hook, FieldPath field)
    {
        TimeSpan timeout = ReadTimeout(hook.Timeout, field.Child("timeout"));
        TimeSpan allowTtl = ReadDuration(hook.AuthorizedTtl, field.Child("authorizedTTL")) ?? TimeSpan.FromMinutes(5);
        TimeSpan denyTtl = ReadDuration(hook.UnauthorizedTtl, field.Child("unauthorizedTTL"))
            ?? TimeSpan.FromSeconds(30);
        CheckChoice(field.Child("subjectAccessReviewVersion"), hook.SubjectAccessReviewVersion, "v1", "v1beta1");
        CheckChoice(field.Child("failurePolicy"), hook.FailurePolicy, "NoOpinion", "Deny");
        CheckConnection(hook.ConnectionInfo, field.Child("connectionInfo"));
        List<ConfiguredExpression> conditions = CompileConditions(hook, field);
        var settings = new ReviewWebhookOptions(
            hook.ConnectionInfo.KubeConfigFile,
            hook.SubjectAccessReviewVersion,
            hook.CacheAuthorizedRequests ? allowTtl : TimeSpan.Zero,
            hook.CacheUnauthorizedRequests ? denyTtl : TimeSpan.Zero);
        if (_errors.Count > 0)
        {
            return null;
        }

        WebhookSeries? series = metrics.Find(name);
        bool denies = hook.FailurePolicy == "Deny";
        var client = new ReviewClient(options.ReadKubeconfig(settings.Kubeconfig), settings.Version, time, logger)
        {
            Timeout = timeout,
            Observer = series?.CreateObserver(failsOpen: !denies),
        };
        return new(client, settings, time) { Conditions = conditions, DeniesOnFailure = denies, Series = series };
    }

    /// <summary>Null for zero, which stands for none.</summary>
    private TimeSpan? ReadDuration(string text, FieldPath field)
    {
        _errors.InvalidIf(
            field, text, GoDuration.FaultOf(text, out TimeSpan read) ?? (read < TimeSpan.Zero ? "must be > 0s" : null));
        return read == TimeSpan.Zero ? null : read;
    }

    private TimeSpan ReadTimeout(string text, FieldPath field)
    {
        if (ReadDuration(text, field) is not { } timeout)
        {
            _errors.Required(field);
            return default;
        }

        _errors.InvalidIf(field, text, timeout > ReviewClient.TimeoutMax ? "must be > 0s and <= 30s" : null);
        return timeout;
    }

    /// <summary>The type InClusterConfig is for servers that run in pods; kube-apiserver refuses it too.</summary>
    private void CheckConnection(ConnectionSection connection, FieldPath field)
    {
        string path = connection.KubeConfigFile;
        CheckChoice(field.Child("type"), connection.Type, "KubeConfigFile");
        if (path.Length == 0)
        {
            _errors.Required(field.Child("kubeConfigFile"));
            return;
        }

        _errors.InvalidIf(field.Child("kubeConfigFile"), path, !Path.IsPathRooted(path) ? "must be an absolute path"
            : File.Exists(path) ? null
            : "must be a regular file that this user can read");
    }

    private List<ConfiguredExpression> CompileConditions(WebhookSection hook, FieldPath field)
    {
        string version = hook.MatchConditionSubjectAccessReviewVersion;
        if (version.Length + hook.MatchConditions.Count > 0)
        {
            CheckChoice(field.Child("matchConditionSubjectAccessReviewVersion"), version, "v1");
        }

        FieldPath all = field.Child("matchConditions");
        if (hook.MatchConditions.Count > ConditionsMax)
        {
            _errors.TooMany(all, hook.MatchConditions.Count, ConditionsMax);
            return [];
        }

        List<ConfiguredExpression> compiled = [];
        foreach ((int index, ConditionSection condition) in hook.MatchConditions.Index())
        {
            FieldPath one = all.At(index).Child("expression");
            if (compiled.Exists(known => known.Source == condition.Expression))
            {
                _errors.Duplicate(one, condition.Expression);
            }
            else if (ConfiguredExpression.Compile(
                condition.Expression, RequestVariable.Environment, one, _errors, isCondition: true) is { } expression)
            {
                compiled.Add(expression);
            }
        }

        return compiled;
    }

    private void CheckChoice(FieldPath field, string value, params string[] supported)
    {
        if (value.Length == 0)
        {
            _errors.Required(field);
        }
        else if (!supported.Contains(value))
        {
            _errors.NotSupported(field, value, supported);
        }
    }
}
