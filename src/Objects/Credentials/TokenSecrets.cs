namespace Keelson.Objects.Credentials;

/// <summary>
/// Names used for legacy service account tokens, which are stored in secrets and never expire (kubernetes,
/// pkg/serviceaccount/legacy.go).
/// </summary>
internal static class TokenSecrets
{
    public const string Type = "kubernetes.io/service-account-token";
    public const string TokenKey = "token";
    public const string Issuer = "kubernetes/serviceaccount";

    public const string NamespaceClaim = "kubernetes.io/serviceaccount/namespace";
    public const string SecretClaim = "kubernetes.io/serviceaccount/secret.name";
    public const string AccountClaim = "kubernetes.io/serviceaccount/service-account.name";
    public const string UidClaim = "kubernetes.io/serviceaccount/service-account.uid";

    public const string LastUsedLabel = "kubernetes.io/legacy-token-last-used";
    public const string InvalidSinceLabel = "kubernetes.io/legacy-token-invalid-since";

    /// <summary>A ConfigMap that says since when API servers note the use of tokens.</summary>
    public const string TrackingName = "kube-apiserver-legacy-service-account-token-tracking";

    public const string TrackingNamespace = "kube-system";
    public const string TrackingKey = "since";

    private const string DayFormat = "yyyy-MM-dd";

    public static string WriteDay(DateTimeOffset time) =>
        time.UtcDateTime.ToString(DayFormat, CultureInfo.InvariantCulture);

    /// <summary>The beginning of the day; null if the text is not a date.</summary>
    public static DateTimeOffset? ReadDay(string? text) => DateTimeOffset.TryParseExact(
        text, DayFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset day)
        ? day
        : null;
}
