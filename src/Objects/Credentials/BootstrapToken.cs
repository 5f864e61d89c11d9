using System.Text;
using Keelson.Objects.CoreV1;

namespace Keelson.Objects.Credentials;

/// <summary>
/// A secret in kube-system that makes <c>ID.SECRET</c> a token for nodes that join (cluster-bootstrap, token/api and
/// util/secrets).
/// </summary>
internal sealed class BootstrapToken(Secret secret)
{
    public const string SystemNamespace = "kube-system";
    public const string Type = "bootstrap.kubernetes.io/token";
    public const string NamePrefix = "bootstrap-token-";

    private const int IdLength = 6;
    private const int SecretLength = 16;
    private const string Group = "system:bootstrappers";
    private const int GroupSuffixMax = 256;

    private static readonly string[] TimeFormats =
        ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFF'Z'", "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz"];

    public string Id => Text("token-id");

    public string Key => Text("token-secret");

    /// <summary>Null for never. An unparsable time counts as expired.</summary>
    public DateTimeOffset? Expiration => Text("expiration") is not { Length: > 0 } text ? null
        : DateTimeOffset.TryParseExact(
            text, TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset end)
            ? end
        : DateTimeOffset.MinValue;

    /// <summary>The groups of its user; null if the secret names one that such tokens may not have.</summary>
    public IReadOnlyList<string>? Groups =>
        (Text("auth-extra-groups") is { Length: > 0 } text ? text.Split(',') : []) is var extra && extra.All(IsGroup)
            ? [.. extra.Append(Group).Distinct().Order(StringComparer.Ordinal)]
            : null;

    /// <summary>The id of a text that has the form of such a token; otherwise null.</summary>
    public static string? IdOf(string token) =>
        token.Length == IdLength + 1 + SecretLength && token.Split('.') is [{ Length: IdLength } id, var key]
        && (id + key).All(IsLetter)
            ? id
            : null;

    /// <param name="usage">"authentication" or "signing".</param>
    public bool IsValidFor(string usage, DateTimeOffset now) =>
        secret is { Type: Type, Metadata.DeletionTimestamp: null }
        && Id.Length == IdLength && Id.All(IsLetter) && secret.Metadata.Name == NamePrefix + Id
        && Key.Length > 0 && !(Expiration <= now) && Text($"usage-bootstrap-{usage}") == "true";

    private static bool IsLetter(char letter) => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter);

    private static bool IsGroup(string name) => name.StartsWith($"{Group}:", StringComparison.Ordinal)
        && name[(Group.Length + 1)..] is { Length: > 0 and <= GroupSuffixMax } rest
        && rest.All(static letter => IsLetter(letter) || letter is ':' or '-') && IsLetter(rest[^1]);

    private string Text(string key) => Encoding.UTF8.GetString(secret.Data?.GetValueOrDefault(key) ?? []);
}
