namespace Keelson.Objects;

// The older variants of the checks: each returns only the first error, or null.
public static partial class Names
{
    [Obsolete("it returns only the first error: use FaultsOfSubdomain")]
    public static string? FaultOfSubdomain(string name) => First(FaultsOfSubdomain(name));

    [Obsolete("it returns only the first error: use FaultsOfDnsLabel")]
    public static string? FaultOfDnsLabel(string name) => First(FaultsOfDnsLabel(name));

    [Obsolete("it returns only the first error: use FaultsOfQualifiedName")]
    public static string? FaultOfQualifiedName(string name) => First(FaultsOfQualifiedName(name));

    [Obsolete("it returns only the first error: use FaultsOfLabelValue")]
    public static string? FaultOfLabelValue(string value) => First(FaultsOfLabelValue(value));

    [Obsolete("it returns only the first error: use FaultsOfConfigKey")]
    public static string? FaultOfConfigKey(string key) => First(FaultsOfConfigKey(key));

    [Obsolete("it returns only the first error: use FaultsOfDns1035Label")]
    public static string? FaultOfDns1035Label(string name) => First(FaultsOfDns1035Label(name));

    [Obsolete("it returns only the first error: use FaultsOfSearchDomain")]
    public static string? FaultOfSearchDomain(string name) => First(FaultsOfSearchDomain(name));

    [Obsolete("it returns only the first error: use FaultsOfWildcard")]
    public static string? FaultOfWildcard(string name) => First(FaultsOfWildcard(name));

    [Obsolete("it returns only the first error: use FaultsOfFullDomain")]
    public static string? FaultOfFullDomain(string name) => First(FaultsOfFullDomain(name));

    [Obsolete("it returns only the first error: use FaultsOfPathSegment")]
    public static string? FaultOfPathSegment(string name) => First(FaultsOfPathSegment(name));

    [Obsolete("it returns only the first error: use FaultsOfPortName")]
    public static string? FaultOfPortName(string name) => First(FaultsOfPortName(name));

    [Obsolete("it returns only the first error: use FaultsOfVariable")]
    public static string? FaultOfVariable(string name) => First(FaultsOfVariable(name));

    [Obsolete("it returns only the first error: use FaultsOfHeader")]
    public static string? FaultOfHeader(string name) => First(FaultsOfHeader(name));

    [Obsolete("it returns only the first error: use FaultsOfDomainPath")]
    public static string? FaultOfDomainPath(string name) => First(FaultsOfDomainPath(name));

    [Obsolete("it returns only the first error: use FaultsOfBeginning")]
    public static string? FaultOfBeginning(string beginning, Func<string, string?> faultOfName) =>
        First(FaultsOfBeginning(beginning, AllOf(faultOfName)));

    /// <summary>Adapts a rule that returns one error to one that returns a list.</summary>
    internal static Func<string, IReadOnlyList<string>> AllOf(Func<string, string?> errorOfName) =>
        name => errorOfName(name) is { } error ? [error] : NoErrors;

    private static string? First(IReadOnlyList<string> errors) => errors is [string first, ..] ? first : null;
}
