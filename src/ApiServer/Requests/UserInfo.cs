using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.ApiServer.Requests;

/// <summary>The user that sent a request.</summary>
/// <param name="Name">"system:anonymous" if not authenticated.</param>
/// <param name="Groups">As the authenticator gives them: one may occur twice.</param>
internal sealed record UserInfo(string Name, IReadOnlyList<string> Groups)
{
    /// <summary>Every user that is authenticated.</summary>
    public const string Authenticated = "system:authenticated";

    /// <summary>Every other user.</summary>
    public const string Unauthenticated = "system:unauthenticated";

    /// <summary>Members may do everything; no rule restricts them.</summary>
    public const string Masters = "system:masters";

    public const string AnonymousName = "system:anonymous";

    /// <summary>
    /// An attribute that names the credential, because users can have several (apiserver, pkg/authentication/user).
    /// </summary>
    public const string CredentialKey = "authentication.kubernetes.io/credential-id";

    /// <summary>An attribute of a service account: the node of the pod that its token is bound to.</summary>
    public const string NodeNameKey = "authentication.kubernetes.io/node-name";

    /// <summary>What precedes a certificate's hash in <see cref="CredentialKey"/>.</summary>
    public const string CertificatePrefix = "X509SHA256=";

    public static readonly UserInfo Anonymous = new(AnonymousName, [Unauthenticated]);

    /// <summary>This server, for the objects that it writes by itself.</summary>
    public static readonly UserInfo Server = new("system:apiserver", [Masters, Authenticated]);

    /// <summary>Distinguishes users that had the same name at different times; usually empty.</summary>
    public string Uid { get; init; } = "";

    /// <summary>Other attributes, by lower-case names.</summary>
    public IReadOnlyDictionary<string, List<string>> Extra { get; init; } = new Dictionary<string, List<string>>();

    /// <summary>The verb by which a client acts as this user, if that impersonation is constrained.</summary>
    public string? ImpersonationConstraint { get; init; }

    /// <summary>Null unless the user has shown a client certificate.</summary>
    public string? CertificateHash => Extra.GetValueOrDefault(CredentialKey) is [var id]
        && id.StartsWith(CertificatePrefix, StringComparison.Ordinal)
            ? id[CertificatePrefix.Length..]
            : null;

    public static string HashOf(X509Certificate2 certificate) =>
        Convert.ToHexStringLower(certificate.GetCertHash(HashAlgorithmName.SHA256));

    public bool IsMember(string group) => Groups.Contains(group);

    /// <summary>
    /// The user with the group system:authenticated, after an external authenticator has accepted it (apiserver,
    /// pkg/authentication/group).
    /// </summary>
    public UserInfo AsAuthenticated() => Name == AnonymousName || IsMember(Unauthenticated) || IsMember(Authenticated)
        ? this
        : this with { Groups = [.. Groups, Authenticated] };

    /// <summary>As in the API's documents.</summary>
    public Objects.AuthenticationV1.UserInfo ToDocument() => new()
    {
        Username = Name,
        Uid = Uid,
        Groups = [.. Groups],
        Extra = Extra.Count == 0 ? null : new Dictionary<string, List<string>>(Extra),
    };
}
