using System.Security.Cryptography.X509Certificates;

namespace Keelson.StoreServer.Options;

/// <summary>
/// The certificates of one kind of connection, those of clients or those between members; empty paths mean none. etcd's
/// TLSInfo (3.5, client/pkg/transport/listener.go).
/// </summary>
public sealed record TransportSecurity
{
    /// <summary>
    /// The certificate that the server presents. Members also present it when they connect to others.
    /// </summary>
    public string CertificateFile { get; init; } = "";

    public string KeyFile { get; init; } = "";

    /// <summary>The certificate that a member presents instead when it connects to others.</summary>
    public string ClientCertificateFile { get; init; } = "";

    public string ClientKeyFile { get; init; } = "";

    /// <summary>The CAs that may sign the other side's certificate; empty for the system's.</summary>
    public string TrustedAuthorityFile { get; init; } = "";

    public bool RequiresClientCertificate { get; init; }

    /// <summary>Certificates that are refused though a CA signed them.</summary>
    public string RevocationListFile { get; init; } = "";

    /// <summary>If there are any, the other side's certificate must have one of them.</summary>
    public IReadOnlyList<string> AllowedCommonNames { get; init; } = [];

    /// <inheritdoc cref="AllowedCommonNames"/>
    public IReadOnlyList<string> AllowedHostNames { get; init; } = [];

    /// <summary>Whether a member may connect from an address that its certificate does not name.</summary>
    public bool SkipsAddressCheck { get; init; }

    /// <summary>
    /// A trusted certificate with this subject is valid for a member at any address; null for no such subject.
    /// </summary>
    public string? SubjectForAnyAddress { get; init; }

    /// <summary>Without a certificate, the server creates a self-signed one.</summary>
    public bool IsAutomatic { get; init; }

    /// <summary>
    /// Recognizes the certificate of a peer that was removed for good. It is asked at each handshake. Members do not
    /// connect to such a peer, and it can only ask for their list, from which it learns of its removal.
    /// </summary>
    internal Func<X509Certificate, bool>? IsDismissed { get; init; }

    internal bool HasCertificate => CertificateFile.Length > 0 || KeyFile.Length > 0;

    internal bool MakesCertificate => IsAutomatic && !HasCertificate;

    /// <summary>A trusted CA file alone enables client certificate checks, as in etcd.</summary>
    internal bool ChecksClients => RequiresClientCertificate || TrustedAuthorityFile.Length > 0;
}
