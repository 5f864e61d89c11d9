namespace Keelson.StoreServer.Options;

/// <summary>
/// What etcd checks of its TLS flags, in its words (3.5: embed/config.go, embed/etcd.go, pkg/transport/listener.go).
/// </summary>
internal static class TlsRules
{
    public static IEnumerable<string> Check(StoreServerOptions options) =>
        Listening(options)
            .Concat(Pairs(options.ClientSecurity))
            .Concat(Pairs(options.PeerSecurity))
            .Concat(Peers(options.PeerSecurity))
            .Concat(TlsVersions.Check(options.TlsMinVersion, options.TlsMaxVersion))
            .Concat(CipherSuites(options));

    /// <summary>Warnings about flags that are ignored because others take precedence.</summary>
    public static IEnumerable<string> Warn(StoreServerOptions options) =>
        Ignored("client", options.ClientSecurity, [.. options.ListenClientUrls, .. options.ListenClientHttpUrls])
            .Concat(Ignored("peer", options.PeerSecurity, options.ListenPeerUrls));

    private static IEnumerable<string> Listening(StoreServerOptions options)
    {
        const string Missing = "TLS key/cert (--cert-file, --key-file) must be provided for";
        bool servesClients = options.ClientTls is not null || CanServe(options.ClientSecurity);
        bool servesPeers = CanServe(options.PeerSecurity);
        return
        [
            .. Secured(servesClients, options.ListenClientUrls).Concat(
                Secured(servesClients, options.ListenClientHttpUrls))
                .Select(url => $"{Missing} client url {url} with HTTPS scheme"),
            .. Secured(servesClients, options.ListenMetricsUrls)
                .Select(url => $"{Missing} metrics secure url {url}"),
            .. Secured(servesPeers, options.ListenPeerUrls)
                .Select(url => $"cannot listen on TLS for {AddressOf(url)}: KeyFile and CertFile are not presented "
                    + "(--peer-cert-file, --peer-key-file)"),
        ];
    }

    private static string AddressOf(EndpointUrl url) => url.ToString()[$"{url.Scheme}://".Length..];

    private static bool CanServe(TransportSecurity tls) => tls.HasCertificate || tls.IsAutomatic;

    private static IEnumerable<EndpointUrl> Secured(bool canServe, IReadOnlyList<EndpointUrl> urls) =>
        canServe ? [] : urls.Where(url => url.IsTls);

    private static IEnumerable<string> Pairs(TransportSecurity tls)
    {
        if ((tls.CertificateFile.Length == 0) != (tls.KeyFile.Length == 0))
        {
            yield return $"KeyFile and CertFile must both be present[key: {tls.KeyFile}, cert: {tls.CertificateFile}]";
        }

        if ((tls.ClientCertificateFile.Length == 0) != (tls.ClientKeyFile.Length == 0))
        {
            yield return "ClientKeyFile and ClientCertFile must both be present or both absent: "
                + $"key: {tls.ClientKeyFile}, cert: {tls.ClientCertificateFile}]";
        }
    }

    private static IEnumerable<string> Peers(TransportSecurity tls)
    {
        if (tls is { AllowedCommonNames.Count: > 0, AllowedHostNames.Count: > 0 })
        {
            yield return "AllowedCN and AllowedHostname are mutually exclusive "
                + $"(cn=\"{string.Join(',', tls.AllowedCommonNames)}\", "
                + $"hostname=\"{string.Join(',', tls.AllowedHostNames)}\")";
        }

        // etcd ignores the other flags then, and lets everybody in.
        bool restrictsClients = tls.ChecksClients || tls.AllowedCommonNames.Count > 0 || tls.AllowedHostNames.Count > 0;
        if (tls.MakesCertificate && restrictsClients)
        {
            yield return "--peer-auto-tls makes certificates that no CA signed: it cannot be used with "
                + "--peer-client-cert-auth, --peer-trusted-ca-file and --peer-cert-allowed-…";
        }
    }

    private static IEnumerable<string> CipherSuites(StoreServerOptions options)
    {
        if (options.CipherSuites.Count > 0 && TlsVersions.IsOnlyNewest(options.TlsMinVersion))
        {
            yield return "cipher suites cannot be configured when only TLS1.3 is enabled";
        }

        foreach (string name in options.CipherSuites.Where(name => CipherSuiteNames.Find(name) is null))
        {
            yield return $"unexpected TLS cipher suite \"{name}\"";
        }

        bool makesCertificate = options.ClientSecurity.MakesCertificate || options.PeerSecurity.MakesCertificate;
        if (makesCertificate && options.SelfSignedYears < 1)
        {
            yield return "selfSignedCertValidity is invalid,it should be greater than 0";
        }
    }

    private static IEnumerable<string> Ignored(string kind, TransportSecurity tls, IEnumerable<EndpointUrl> urls)
    {
        foreach (EndpointUrl url in urls.Where(url => !url.IsTls))
        {
            if (tls.HasCertificate)
            {
                yield return $"{url}: scheme is {url.Scheme} while key and cert files are present; "
                    + "ignoring key and cert files";
            }

            if (tls.RequiresClientCertificate)
            {
                yield return $"{url}: scheme is {url.Scheme} while client cert auth is enabled; "
                    + "ignoring client cert auth for this URL";
            }
        }

        if (tls is { IsAutomatic: true, HasCertificate: true })
        {
            yield return $"ignoring {kind} auto TLS since certs given";
        }
    }
}
