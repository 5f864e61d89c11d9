using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace Keelson.ApiServer.Transport.Certificates;

/// <summary>A certificate that is replaced while it is in use. Each handshake takes the present one.</summary>
internal sealed class RotatingCertificate
{
    private volatile Version _version;

    /// <param name="load">Returns the one in the files, or a new one if that is no longer usable.</param>
    public RotatingCertificate(Func<X509Certificate2> load)
    {
        _version = new Version(load);
    }

    public X509Certificate2 Current => _version.Certificate;

    public SslStreamCertificateContext Context => _version.Context;

    /// <param name="load">Replaces the loader; null keeps it.</param>
    public void Reload(Func<X509Certificate2>? load = null) => _version = new Version(load ?? _version.Load);

    /// <summary>For the TLS settings of a client.</summary>
    public LocalCertificateSelectionCallback ClientSelector() => (_, _, _, _, _) => _version.ForTls;

    private sealed class Version(Func<X509Certificate2> load)
    {
        public Func<X509Certificate2> Load { get; } = load;

        public X509Certificate2 Certificate { get; } = load();

        public SslStreamCertificateContext Context =>
            field ??= SslStreamCertificateContext.Create(ForTls, additionalCertificates: null, offline: true);

        public X509Certificate2 ForTls => field ??= TlsKeys.MakeUsable(Certificate);
    }
}
