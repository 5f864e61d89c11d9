using System.Buffers;
using System.Text;

namespace Keelson.Objects;

/// <summary>
/// Kubernetes' rules for names. Each method returns all errors, in Kubernetes' words (apimachinery,
/// util/validation/validation.go).
/// </summary>
internal static partial class Names
{
    private const int LabelLengthMax = 63;
    private const int SubdomainLengthMax = 253;
    private const int PortNameLengthMax = 15;
    private const string LabelExpression = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private const string SearchLabelExpression = "_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?";
    private const string PathExpression = "[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+";

    private static readonly string[] NoErrors = [];

    private static readonly SearchValues<char> LowerAlphanumeric =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789");

    private static readonly SearchValues<char> DnsLabel = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-");

    private static readonly SearchValues<char> SearchLabel =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-_");

    private static readonly SearchValues<char> Alphanumeric =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789");

    private static readonly SearchValues<char> WordCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.");

    private static readonly SearchValues<char> Letters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz");

    private static readonly SearchValues<char> HeaderCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-");

    private static readonly SearchValues<char> PathCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789/-._~%!$&'()*+,;=:");

    private const string SubdomainRule =
        "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start "
        + "and end with an alphanumeric character (e.g. 'example.com', regex used for validation is "
        + $"'{LabelExpression}(\\.{LabelExpression})*')";

    private const string QualifiedRule =
        "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric "
        + "character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation is "
        + "'([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";

    /// <summary>Names of most objects.</summary>
    public static IReadOnlyList<string> FaultsOfSubdomain(string name) =>
        IsSubdomain(name) ? ValidateLength(name, SubdomainLengthMax)
            : [.. ValidateLength(name, SubdomainLengthMax), SubdomainRule];

    /// <summary>Names that are part of a host name: namespaces, pods of stateful sets.</summary>
    public static IReadOnlyList<string> FaultsOfDnsLabel(string name) =>
        IsDnsLabel(name) ? ValidateLength(name, LabelLengthMax) :
        [
            .. ValidateLength(name, LabelLengthMax),
            IsSubdomain(name) ? "must not contain dots"
                : "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must "
                    + "start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used for "
                    + $"validation is '{LabelExpression}')",
        ];

    /// <summary>Keys of labels and annotations: <c>example.com/name</c> or <c>name</c>.</summary>
    public static IReadOnlyList<string> FaultsOfQualifiedName(string name)
    {
        int slash = name.IndexOf('/', StringComparison.Ordinal);
        string last = name[(slash + 1)..];
        if (last.Contains('/', StringComparison.Ordinal))
        {
            return
            [
                $"a qualified name {QualifiedRule} with an optional DNS subdomain prefix and '/' "
                    + "(e.g. 'example.com/MyName')",
            ];
        }

        IReadOnlyList<string> ofPrefix =
            slash < 0 ? NoErrors : slash == 0 ? ["must be non-empty"] : FaultsOfSubdomain(name[..slash]);
        if (ofPrefix.Count == 0 && last.Length <= LabelLengthMax && IsWord(last))
        {
            return NoErrors;
        }

        List<string> errors = [.. ofPrefix.Select(static error => $"prefix part {error}")];
        if (Encoding.UTF8.GetByteCount(last) is 0 or > LabelLengthMax)
        {
            errors.Add(last.Length == 0 ? "name part must be non-empty" : $"name part {TooLong(LabelLengthMax)}");
        }

        if (!IsWord(last))
        {
            errors.Add($"name part {QualifiedRule}");
        }

        return errors;
    }

    public static IReadOnlyList<string> FaultsOfLabelValue(string value) =>
        value.Length == 0 || IsWord(value) ? ValidateLength(value, LabelLengthMax) :
        [
            .. ValidateLength(value, LabelLengthMax),
            "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must "
                + "start and end with an alphanumeric character (e.g. 'MyValue',  or 'my_value',  or '12345', regex "
                + "used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')",
        ];

    /// <summary>Keys in the data of ConfigMaps and Secrets, which become file names.</summary>
    public static IReadOnlyList<string> FaultsOfConfigKey(string key)
    {
        List<string> errors = [.. ValidateLength(key, SubdomainLengthMax)];
        if (key.Length == 0 || key.AsSpan().ContainsAnyExcept(WordCharacters))
        {
            errors.Add(
                "a valid config key must consist of alphanumeric characters, '-', '_' or '.' (e.g. 'key.name',  or "
                + "'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')");
        }

        if (key.StartsWith("..", StringComparison.Ordinal) || key == ".")
        {
            errors.Add(key.Length > 2 ? "must not start with '..'" : $"must not be '{key}'");
        }

        return errors;
    }

    /// <summary>Names of services: as <see cref="FaultsOfDnsLabel"/>, but beginning with a letter.</summary>
    public static IReadOnlyList<string> FaultsOfDns1035Label(string name) =>
        IsDnsLabel(name) && Letters.Contains(name[0]) ? ValidateLength(name, LabelLengthMax) :
        [
            .. ValidateLength(name, LabelLengthMax),
            "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic "
                + "character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for "
                + "validation is '[a-z]([-a-z0-9]*[a-z0-9])?')",
        ];

    /// <summary>DNS search domains, whose labels may contain and begin with underscores.</summary>
    public static IReadOnlyList<string> FaultsOfSearchDomain(string name)
    {
        foreach (Range part in name.AsSpan().Split('.'))
        {
            ReadOnlySpan<char> label = name.AsSpan()[part];
            if (label.StartsWith('_'))
            {
                label = label[1..];
            }

            if (label.IsEmpty || label.ContainsAnyExcept(SearchLabel)
                || !LowerAlphanumeric.Contains(label[0]) || !LowerAlphanumeric.Contains(label[^1]))
            {
                return
                [
                    .. ValidateLength(name, SubdomainLengthMax),
                    "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or "
                        + "'.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used "
                        + $"for validation is '{SearchLabelExpression}(\\.{SearchLabelExpression})*')",
                ];
            }
        }

        return ValidateLength(name, SubdomainLengthMax);
    }

    /// <summary>Host names with a wildcard as first label: <c>*.example.com</c>.</summary>
    public static IReadOnlyList<string> FaultsOfWildcard(string name) =>
        name.StartsWith("*.", StringComparison.Ordinal) && IsSubdomain(name.AsSpan(2))
            ? ValidateLength(name, SubdomainLengthMax) :
        [
            .. ValidateLength(name, SubdomainLengthMax),
            "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist "
                + "of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character (e.g. "
                + $"'*.example.com', regex used for validation is '\\*\\.{LabelExpression}(\\.{LabelExpression})*')",
        ];

    /// <summary>Fully qualified domain names, with or without the final dot.</summary>
    public static IReadOnlyList<string> FaultsOfFullDomain(string name)
    {
        string domain = name.EndsWith('.') ? name[..^1] : name;
        if (FaultsOfSubdomain(domain) is { Count: > 0 } errors)
        {
            return [string.Join(',', errors)];
        }

        string[] parts = domain.Split('.');
        return parts.Length < 2 ? ["should be a domain with at least two segments separated by dots"]
            : parts.Select(FaultsOfDnsLabel).FirstOrDefault(static ofPart => ofPart.Count > 0) ?? NoErrors;
    }

    /// <summary>Names that are only restricted by being a path segment.</summary>
    public static IReadOnlyList<string> FaultsOfPathSegment(string name) =>
        name is "." or ".." ? [$"may not be '{name}'"]
        : !name.AsSpan().ContainsAny('/', '%') ? NoErrors
        : [.. "/%".Where(name.Contains).Select(static character => $"may not contain '{character}'")];

    /// <summary>Service names as registered by IANA (RFC 6335, section 5.1).</summary>
    public static IReadOnlyList<string> FaultsOfPortName(string name)
    {
        List<string> errors = [.. ValidateLength(name, PortNameLengthMax)];
        if (name.Length == 0 || name.AsSpan().ContainsAnyExcept(DnsLabel))
        {
            errors.Add("must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)");
        }

        if (!name.AsSpan().ContainsAny(Letters))
        {
            errors.Add("must contain at least one letter (a-z)");
        }

        if (name.Contains("--", StringComparison.Ordinal))
        {
            errors.Add("must not contain consecutive hyphens");
        }

        if (name.StartsWith('-') || name.EndsWith('-'))
        {
            errors.Add("must not begin or end with a hyphen");
        }

        return errors;
    }

    /// <summary>Names of environment variables: printable characters except the equals sign.</summary>
    public static IReadOnlyList<string> FaultsOfVariable(string name) =>
        name.Length == 0 ? ["environment variable name must be non-empty"]
        : name.AsSpan().ContainsAnyExceptInRange(' ', '~') || name.Contains('=', StringComparison.Ordinal)
            ? ["a valid environment variable name must consist only of printable ASCII characters other than '='"]
        : NoErrors;

    public static IReadOnlyList<string> FaultsOfHeader(string name) =>
        name.Length > 0 && !name.AsSpan().ContainsAnyExcept(HeaderCharacters) ? NoErrors :
        [
            "a valid HTTP header must consist of alphanumeric characters or '-' (e.g. 'X-Header-Name', regex used for "
                + "validation is '[-A-Za-z0-9]+')",
        ];

    /// <summary>Identifies a controller by a domain and a path: <c>example.com/controller</c>.</summary>
    public static IReadOnlyList<string> FaultsOfDomainPath(string name)
    {
        int slash = name.IndexOf('/', StringComparison.Ordinal);
        return slash <= 0 || slash == name.Length - 1
                ? ["must be a domain-prefixed path (such as \"acme.io/foo\")"]
            : !name.AsSpan(slash + 1).ContainsAnyExcept(PathCharacters) ? FaultsOfSubdomain(name[..slash])
            : [
                .. FaultsOfSubdomain(name[..slash]),
                $"Invalid path (regex used for validation is '{PathExpression}')",
            ];
    }

    /// <summary>Checks the prefix of a generated name: a final dash is allowed, because a suffix follows.</summary>
    /// <param name="beginning">The prefix.</param>
    /// <param name="faultsOfName">The rule for complete names.</param>
    public static IReadOnlyList<string> FaultsOfBeginning(
        string beginning, Func<string, IReadOnlyList<string>> faultsOfName) =>
        faultsOfName(beginning.Length > 1 && beginning[^1] == '-' ? $"{beginning[..^1]}a" : beginning);

    private static string[] ValidateLength(string name, int lengthMax) =>
        Encoding.UTF8.GetByteCount(name) > lengthMax ? [TooLong(lengthMax)] : NoErrors;

    private static string TooLong(int lengthMax) => $"must be no more than {lengthMax} characters";

    private static bool IsSubdomain(ReadOnlySpan<char> name)
    {
        foreach (Range part in name.Split('.'))
        {
            if (!IsDnsLabel(name[part]))
            {
                return false;
            }
        }

        return true;
    }

    private static bool IsDnsLabel(ReadOnlySpan<char> text) =>
        text.Length > 0 && !text.ContainsAnyExcept(DnsLabel)
        && LowerAlphanumeric.Contains(text[0]) && LowerAlphanumeric.Contains(text[^1]);

    private static bool IsWord(ReadOnlySpan<char> text) =>
        !text.IsEmpty && !text.ContainsAnyExcept(WordCharacters)
        && Alphanumeric.Contains(text[0]) && Alphanumeric.Contains(text[^1]);
}
