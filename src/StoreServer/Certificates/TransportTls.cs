using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Options;

namespace Keelson.StoreServer.Certificates;

/// <summary>TLS for one kind of connection, with files that are read again when they change.</summary>
internal sealed class TransportTls
{
    private readonly TransportSecurity _settings;
    private readonly TlsLimits _limits;
    private readonly CertificateFile<SslStreamCertificateContext>? _own;
    private readonly CertificateFile<SslStreamCertificateContext>? _ownAsClient;
    private readonly CertificateFile<X509Certificate2Collection>? _caBundle;
    private readonly CertificateFile<RevocationList>? _revoked;

    /// <param name="settings">Paths, and who may connect.</param>
    /// <param name="limits">Versions and cipher suites.</param>
    /// <param name="changed">Called when a file has changed.</param>
    /// <param name="readOwn">Called with this side's certificate and its file, each time it is read.</param>
    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public TransportTls(
        TransportSecurity settings,
        TlsLimits limits,
        CertificateFileChanged? changed = null,
        Action<string, X509Certificate2>? readOwn = null)
    {
        _settings = settings;
        _limits = limits;
        _own = OpenOwn(settings.CertificateFile, settings.KeyFile);
        _ownAsClient = OpenOwn(settings.ClientCertificateFile, settings.ClientKeyFile) ?? _own;
        _caBundle = Open(CertificatePem.ReadAuthorities, settings.TrustedAuthorityFile);
        _revoked = Open(RevocationList.Read, settings.RevocationListFile);

        CertificateFile<SslStreamCertificateContext>? OpenOwn(string certificate, string key) => Open(
            contents =>
            {
                SslStreamCertificateContext own = CertificatePem.ReadPair(contents);
                readOwn?.Invoke(certificate, own.TargetCertificate);
                return own;
            },
            certificate,
            key);

        CertificateFile<T>? Open<T>(Func<IReadOnlyList<byte[]>, T> parse, params string[] paths)
            where T : class => paths[0].Length == 0 ? null : new CertificateFile<T>(paths, parse, changed);
    }

    /// <summary>
    /// Whether any server is trusted, because members made their certificates themselves (etcd 3.5, listener.go:
    /// selfCert).
    /// </summary>
    public bool TrustsAnyServer { get; init; }

    /// <summary>For a connection that was accepted.</summary>
    public SslServerAuthenticationOptions Accept()
    {
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = _own!.Current,
            EnabledSslProtocols = _limits.Versions,
            CipherSuitesPolicy = _limits.Suites,
        };
        if (_settings.ChecksClients)
        {
            var trust = new CertificateTrust(_caBundle?.Current);
            options.ClientCertificateRequired = true;
            options.CertificateChainPolicy = trust.CreatePolicy();
            options.RemoteCertificateValidationCallback =
                (_, certificate, chain, errors) => Require(trust.FindRefusal(certificate, chain, errors), chain);
        }

        return options;
    }

    /// <summary>For a connection to another member.</summary>
    /// <param name="host">The name or address that its certificate must have.</param>
    public SslClientAuthenticationOptions Connect(string host)
    {
        var trust = new CertificateTrust(_caBundle?.Current);
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificateContext = _ownAsClient?.Current,
            EnabledSslProtocols = _limits.Versions,
            CipherSuitesPolicy = _limits.Suites,
            CertificateChainPolicy = trust.CreatePolicy(),
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                TrustsAnyServer
                || Require(trust.FindRefusal(certificate, chain, errors & ~Excused(certificate)), chain),
        };
    }

    /// <inheritdoc cref="TransportSecurity.IsDismissed"/>
    public bool IsDismissed(X509Certificate? certificate) =>
        certificate is not null && _settings.IsDismissed?.Invoke(certificate) == true;

    private SslPolicyErrors Excused(X509Certificate? certificate) =>
        certificate is not null && certificate.Subject == _settings.SubjectForAnyAddress
            ? SslPolicyErrors.RemoteCertificateNameMismatch
            : SslPolicyErrors.None;

    /// <summary>Throws instead of returning false, so that the reason reaches the log.</summary>
    private bool Require(AuthenticationException? refusal, X509Chain? chain)
    {
        if (refusal is not null)
        {
            throw refusal;
        }

        string? error = KeyStrength.FindFault(chain!)
            ?? CertificateRules.FindError(_settings, _revoked?.Current, chain!);
        return error is null ? true : throw new AuthenticationException(error);
    }
}
