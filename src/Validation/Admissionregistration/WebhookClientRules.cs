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
        if (ValidateSyntax(text, parts) is { } why)
        {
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
            string shown = part == "fragment" ? Uri.UnescapeDataString(parts[part].Value) : parts[part].Value;
            errors.InvalidIf(field, shown, isThere ? $"{what} not permitted in the URL" : null);
        }
    }

    /// <summary>What Go's url.Parse refuses. A host or port that cannot exist only makes the calls fail.</summary>
    private static string? ValidateSyntax(string text, GroupCollection parts)
    {
        string path = parts["path"].Value;
        bool isOpaque = parts["scheme"].Success && !path.StartsWith('/');
        Match host = Host().Match(parts["host"].Value);
        Match escape = BadEscape().Match($"{(isOpaque ? "" : path)}#{parts["fragment"].Value}");
        return text.Split('#')[0].Any(static each => each is < ' ' or '\x7f')
                ? "net/url: invalid control character in URL"
            : text.StartsWith(':') ? "missing protocol scheme"
            : !isOpaque && path.Split('/')[0].Contains(':', StringComparison.Ordinal)
                ? "first path segment in URL cannot contain colon"
            : !host.Success || (host.Groups["ip"] is { Success: true } ip && !NetworkAddress.TryParse(ip.Value, out _))
                ? "invalid host or port"
            : escape.Success ? $"invalid URL escape {GoStrings.Quote(escape.Value)}"
            : null;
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
        @"^((?<scheme>[A-Za-z][A-Za-z0-9+.-]*):)?(//((?<user>[^/?#]*)@)?(?<host>[^/?#]*))?(?<path>[^?#]*)"
            + @"(\?(?<query>[^#]*))?(#(?<fragment>.*))?",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex UrlParts();

    [GeneratedRegex(@"^(\[(?<ip>[^\]%]*)(%25\w+)?\]|[^ %:\[\\^`{|}]*)(:[0-9]*)?\z", RegexOptions.ExplicitCapture)]
    private static partial Regex Host();

    [GeneratedRegex("%(?![0-9A-Fa-f]{2})[^#]{0,2}")]
    private static partial Regex BadEscape();

    private sealed record ServiceTarget(string Namespace, string Name, string? Path, int? Port);
}
