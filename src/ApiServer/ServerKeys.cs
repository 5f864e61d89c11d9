using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using Keelson.ApiServer.Certificates;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer;

/// <summary>Chooses the key or CA for each purpose: the file that was given for it, or else the server's own.</summary>
/// <param name="own">Null if the server has only the given files.</param>
internal sealed class ServerKeys(KeyFileOptions given, CertificateFiles? own, ILogger logger)
{
    /// <summary>The server's own CAs, if they still sign both its certificate and those of its users.</summary>
    public CertificateFiles? Issuer => given is { Serving: null, ClientCAs: null } ? own : null;

    /// <summary>Null unless the server signs its front proxy certificate itself.</summary>
    public AuthorityBundle? FrontProxyCAs => given.FrontProxy is null ? own?.FrontProxies : null;

    public ClientTrust Users => field ??= new ClientTrust(given.ClientCAs is { } file
        ? Follow([file], CertificatePem.ReadAuthorities)
        : () => own is null ? [] : own.ClientCAs.Trusted)
    {
        Version = () => Version,
    };

    /// <inheritdoc cref="CertificateFiles.Version"/>
    public int Version => own?.Version ?? 0;

    /// <summary>The key that signs tokens, and then those of a rotation.</summary>
    public IEnumerable<AsymmetricAlgorithm> LoadTokenKeys() =>
        [LoadTokenKey(), .. given.TokenKey is null ? TokenKeys.ReadAll(own!.TokenKeyFile).Skip(1) : []];

    public AsymmetricAlgorithm LoadTokenKey() =>
        given.TokenKey is { } file ? TokenKeys.ReadPrivate(file) : Require("token key").LoadTokenKey();

    /// <returns>The present certificate, and in PEM form what clients can trust to verify it.</returns>
    public (Func<SslStreamCertificateContext> Current, string Roots) LoadServing(
        IPAddress[] addresses, IReadOnlyList<string> extraNames)
    {
        if (given.Serving is not { } files)
        {
            CertificateFiles signer = Require("serving certificate");
            RotatingCertificate serving = ServingTls.Load(signer, "serving", addresses, extraNames);
            return (() => serving.Context, signer.ServerCAs.Pem);
        }

        if (!File.Exists(files.Certificate) && !File.Exists(files.Key))
        {
            ServingTls.WriteSelfSigned(files, addresses, extraNames);
        }

        // Not the file's text, which may have the key too.
        return (
            Follow([files.Certificate, files.Key], CertificatePem.ReadPair),
            CertificatePem.ReadAuthorities([File.ReadAllBytes(files.Certificate)]).ExportCertificatePems());
    }

    /// <summary>TLS settings for connections to nodes.</summary>
    /// <param name="isMaster">False for the requests of users. A certificate that was given serves both.</param>
    public SslClientAuthenticationOptions NodeClientTls(bool isMaster)
    {
        SslClientAuthenticationOptions? signed = isMaster ? own?.NodeClientTls() : own?.NodeProxyTls();
        SslClientAuthenticationOptions tls = given.NodeClient is { } files
            ? ClientTls.Read(null, files.Certificate, files.Key)
            : signed ?? new();
        tls.CertificateChainPolicy = given.NodeCAs is null && signed is not null
            ? signed.CertificateChainPolicy
            : ChainPolicies.Rooted(given.NodeCAs is { } file ? Follow([file], CertificatePem.ReadAuthorities)() : []);
        if (given.NodeCAs is null)
        {
            own?.Reloaded += () => tls.CertificateChainPolicy = ChainPolicies.Rooted(own.ServerCAs.Trusted);
        }

        return tls;
    }

    /// <summary>Makes TLS settings with the certificate for aggregated servers, if there is one.</summary>
    public Func<SslClientAuthenticationOptions> LoadFrontProxy()
    {
        SslClientAuthenticationOptions identity = given.FrontProxy is { } files
            ? ClientTls.Read(null, files.Certificate, files.Key)
            : new() { LocalCertificateSelectionCallback = own?.LoadFrontProxy().ClientSelector() };
        return () => new()
        {
            ClientCertificateContext = identity.ClientCertificateContext,
            LocalCertificateSelectionCallback = identity.LocalCertificateSelectionCallback,
        };
    }

    private CertificateFiles Require(string what) =>
        own ?? throw new FormatException($"a server without a data directory needs a file with its {what}");

    private Func<T> Follow<T>(string[] paths, Func<IReadOnlyList<byte[]>, T> parse)
        where T : class
    {
        var file = new CertificateFile<T>(paths, parse, (path, error) =>
        {
            if (error is null)
            {
                logger.Recovered(nameof(ApiLogMessages.AccessFileRefused), path);
            }
            else
            {
                logger.AccessFileRefused(path, error);
            }
        });
        return () => file.Current;
    }
}
