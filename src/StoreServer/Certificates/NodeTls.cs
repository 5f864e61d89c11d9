using System.Security.Cryptography.X509Certificates;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.StoreServer.Certificates;

/// <summary>TLS as a node's options say.</summary>
/// <param name="Clients">Null if there is no certificate for clients.</param>
/// <param name="Peers">Between members. Even without certificates, a member can connect to https URLs.</param>
internal sealed record NodeTls(TransportTls? Clients, TransportTls Peers)
{
    /// <param name="options">Valid options.</param>
    /// <param name="directory">Where self-signed certificates are kept.</param>
    /// <param name="time">The clock for those.</param>
    /// <param name="logger">Logs changes of the files.</param>
    /// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
    public static NodeTls Load(StoreServerOptions options, string directory, TimeProvider time, ILogger logger)
    {
        TlsLimits limits = TlsLimits.Of(options);
        EndpointUrl[] clients = [.. options.ListenClientUrls, .. options.ListenClientHttpUrls];
        bool servesClients = clients.Concat(options.ListenMetricsUrls).Any(url => url.IsTls)
            && options.ClientTls is null;
        return new NodeTls(
            servesClients ? Open(Prepare(options.ClientSecurity, "client", clients)) : null,
            Open(
                Prepare(options.PeerSecurity, "peer", options.ListenPeerUrls),
                trustsAnyServer: options.PeerSecurity.MakesCertificate));

        TransportTls Open(TransportSecurity settings, bool trustsAnyServer = false) =>
            new(settings, limits, Report, CheckTime) { TrustsAnyServer = trustsAnyServer };

        TransportSecurity Prepare(TransportSecurity settings, string kind, IReadOnlyList<EndpointUrl> urls) =>
            settings.MakesCertificate
                ? SelfSignedFiles.Prepare(
                    settings,
                    Path.Combine(directory, "fixtures", kind),
                    urls,
                    options.SelfSignedYears,
                    time.GetUtcNow())
                : settings;

        // Log an invalid date here: peers see it too, but this side learns only that they refuse.
        void CheckTime(string file, X509Certificate2 own)
        {
            DateTimeOffset now = time.GetUtcNow();
            if (now < own.NotBefore || now > own.NotAfter)
            {
                logger.CertificateIsNotValid(file, TextOf(own.NotBefore), TextOf(own.NotAfter));
            }
        }

        void Report(string files, string? error)
        {
            if (error is null)
            {
                logger.ReadCertificates(files);
            }
            else
            {
                logger.KeptCertificates(files, error);
            }
        }
    }

    private static string TextOf(DateTime time) =>
        time.ToUniversalTime().ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
}
