using System.Text.RegularExpressions;

namespace Keelson.Validation.Admissionregistration;

/// <summary>Addresses of admission and conversion webhooks (apiserver, pkg/util/webhook/validation.go).</summary>
internal static partial class WebhookClientRules
{
    private const string FormatHint = "; desired format: https://host[/path]";

    public static void Check(
        Objects.AdmissionregistrationV1.WebhookClientConfig config, FieldPath field, FieldFaults faults) => Check(
        config.Url,
        config.Service is { } to ? new ServiceTarget(to.Namespace, to.Name, to.Path, to.Port) : null,
        field,
        faults);

    public static void Check(
        Objects.ApiextensionsV1.WebhookClientConfig config, FieldPath field, FieldFaults faults) => Check(
        config.Url,
        config.Service is { } to ? new ServiceTarget(to.Namespace, to.Name, to.Path, to.Port) : null,
        field,
        faults);

    private static void Check(string? url, ServiceTarget? service, FieldPath field, FieldFaults faults)
    {
        if (url is null == service is null)
        {
            faults.Required(field, "exactly one of url or service is required");
        }
        else if (url is not null)
        {
            CheckUrl(url, field.Child("url"), faults);
        }
        else
        {
            CheckService(service!, field.Child("service"), faults);
        }
    }

    private static void CheckUrl(string text, FieldPath field, FieldFaults faults)
    {
        GroupCollection parts = UrlParts().Match(text).Groups;
        string scheme = parts["scheme"].Value.ToLowerInvariant();
        bool hasHost = parts["host"].Length > 0;
        if (text.StartsWith(':') || (hasHost && !Uri.TryCreate($"https://{parts["host"]}", UriKind.Absolute, out _)))
        {
            string why = hasHost ? "invalid host or port" : "missing protocol scheme";
            faults.Required(field, $"url must be a valid URL: parse {GoStrings.Quote(text)}: {why}{FormatHint}");
            return;
        }

        faults.InvalidIf(
            field, scheme, scheme == "https" ? null : $"'https' is the only allowed URL scheme{FormatHint}");
        faults.InvalidIf(field, "", hasHost ? null : $"host must be specified{FormatHint}");
        foreach ((string part, string what) in (ReadOnlySpan<(string, string)>)
            [("user", "user information is"), ("fragment", "fragments are"), ("query", "query parameters are")])
        {
            bool isThere = part == "user" ? parts[part].Success : parts[part].Length > 0;
            faults.InvalidIf(field, parts[part].Value, isThere ? $"{what} not permitted in the URL" : null);
        }
    }

    private static void CheckService(ServiceTarget service, FieldPath field, FieldFaults faults)
    {
        if (service.Name.Length == 0)
        {
            faults.Required(field.Child("name"));
        }

        if (service.Namespace.Length == 0)
        {
            faults.Required(field.Child("namespace"));
        }

        if (service.Port is < 1 or > ushort.MaxValue)
        {
            faults.Invalid(
                field.Child("port"), service.Port, "port is not valid: must be between 1 and 65535, inclusive");
        }

        if (service.Path is { Length: > 0 } path and not "/")
        {
            faults.InvalidIf(field.Child("path"), path, [.. FaultsOfPath(path)]);
        }
    }

    private static IEnumerable<string> FaultsOfPath(string path) =>
    [
        .. path[0] == '/' ? [] : (string[])["must start with a '/'"],
        .. (path[1..] is [.. var trimmed, '/'] ? trimmed : path[1..]).Split('/').SelectMany(static (step, index) =>
            step.Length == 0
                ? [$"segment[{index}] may not be empty"]
                : Names.FaultsOfSubdomain(step).Select(fault => $"segment[{index}]: {fault}")),
    ];

    /// <summary>Matches every text, like the expression of RFC 3986, appendix B.</summary>
    [GeneratedRegex(
        @"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(//((?<user>[^/?#]*)@)?(?<host>[^/?#]*))?[^?#]*"
            + @"(\?(?<query>[^#]*))?(#(?<fragment>.*))?",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex UrlParts();

    private sealed record ServiceTarget(string Namespace, string Name, string? Path, int? Port);
}
