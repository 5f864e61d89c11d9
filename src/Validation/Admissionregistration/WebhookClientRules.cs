using System.Text.RegularExpressions;

namespace Keelson.Validation.Admissionregistration;

/// <summary>Addresses of admission and conversion webhooks (apiserver, pkg/util/webhook/validation.go).</summary>
internal static partial class WebhookClientRules
{
    private const string FormatHint = "; desired format: https://host[/path]";

    public static void Check(
        Objects.AdmissionregistrationV1.WebhookClientConfig config, FieldPath field, FieldFaults errors) => Check(
        config.Url,
        config.Service is { } to ? new ServiceTarget(to.Namespace, to.Name, to.Path, to.Port) : null,
        field,
        errors);

    public static void Check(
        Objects.ApiextensionsV1.WebhookClientConfig config, FieldPath field, FieldFaults errors) => Check(
        config.Url,
        config.Service is { } to ? new ServiceTarget(to.Namespace, to.Name, to.Path, to.Port) : null,
        field,
        errors);

    private static void Check(string? url, ServiceTarget? service, FieldPath field, FieldFaults errors)
    {
        if (url is null == service is null)
        {
            errors.Required(field, "exactly one of url or service is required");
        }
        else if (url is not null)
        {
            CheckUrl(url, field.Child("url"), errors);
        }
        else
        {
            CheckService(service!, field.Child("service"), errors);
        }
    }

    private static void CheckUrl(string text, FieldPath field, FieldFaults errors)
    {
        GroupCollection parts = UrlParts().Match(text).Groups;
        string scheme = parts["scheme"].Value.ToLowerInvariant();
        bool hasHost = parts["host"].Length > 0;
        if (text.StartsWith(':') || (hasHost && !Uri.TryCreate($"https://{parts["host"]}", UriKind.Absolute, out _)))
        {
            string why = hasHost ? "invalid host or port" : "missing protocol scheme";
            errors.Required(field, $"url must be a valid URL: parse {GoStrings.Quote(text)}: {why}{FormatHint}");
            return;
        }

        errors.InvalidIf(
            field, scheme, scheme == "https" ? null : $"'https' is the only allowed URL scheme{FormatHint}");
        errors.InvalidIf(field, "", hasHost ? null : $"host must be specified{FormatHint}");
        foreach ((string part, string what) in (ReadOnlySpan<(string, string)>)
            [("user", "user information is"), ("fragment", "fragments are"), ("query", "query parameters are")])
        {
            bool isThere = part == "user" ? parts[part].Success : parts[part].Length > 0;
            errors.InvalidIf(field, parts[part].Value, isThere ? $"{what} not permitted in the URL" : null);
        }
    }

    private static void CheckService(ServiceTarget service, FieldPath field, FieldFaults errors)
    {
        if (service.Name.Length == 0)
        {
            errors.Required(field.Child("name"));
        }

        if (service.Namespace.Length == 0)
        {
            errors.Required(field.Child("namespace"));
        }

        if (service.Port is < 1 or > ushort.MaxValue)
        {
            errors.Invalid(
                field.Child("port"), service.Port, "port is not valid: must be between 1 and 65535, inclusive");
        }

        if (service.Path is { Length: > 0 } path and not "/")
        {
            errors.InvalidIf(field.Child("path"), path, [.. ValidatePath(path)]);
        }
    }

    private static IEnumerable<string> ValidatePath(string path) =>
    [
        .. path[0] == '/' ? [] : (string[])["must start with a '/'"],
        .. StepsOf(path).SelectMany(static (step, index) =>
            step.Length == 0
                ? [$"segment[{index}] may not be empty"]
                : Names.FaultsOfSubdomain(step).Select(error => $"segment[{index}]: {error}")),
    ];

    /// <summary>Upstream drops the first byte, whatever it is, which leaves a part of a longer character.</summary>
    private static string[] StepsOf(string path)
    {
        string rest = char.IsAscii(path[0]) ? path[1..] : path;
        return (rest is [.. var trimmed, '/'] ? trimmed : rest).Split('/');
    }

    /// <summary>Matches every text, like the expression of RFC 3986, appendix B.</summary>
    [GeneratedRegex(
        @"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(//((?<user>[^/?#]*)@)?(?<host>[^/?#]*))?[^?#]*"
            + @"(\?(?<query>[^#]*))?(#(?<fragment>.*))?",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex UrlParts();

    private sealed record ServiceTarget(string Namespace, string Name, string? Path, int? Port);
}
