using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using Amazon;
using Amazon.Runtime;
using Keelson.Base.Net;

namespace Keelson.S3;

/// <summary>Makes the SDK dial as the rest of Keelson does. Its clients share these connections.</summary>
internal sealed class AwsConnections(HttpClient http) : HttpClientFactory
{
    /// <summary>By the certificates that they trust, so that a file which is corrected takes effect.</summary>
    private static readonly ConcurrentDictionary<string, AwsConnections> Shared = [];

    /// <summary>The addresses behind a service's name change.</summary>
    private static readonly TimeSpan ConnectionLife = TimeSpan.FromMinutes(5);

    /// <param name="caFile">Replaces the system's CAs; null to keep them.</param>
    public static AwsConnections Trusting(string? caFile)
    {
        if (caFile is not null && !File.Exists(caFile))
        {
            throw new AmazonClientException($"expected a file at {caFile}, found none: see AWS_CA_BUNDLE or ca_bundle");
        }

        string pem = caFile is null ? "" : File.ReadAllText(caFile);
        return caFile is null || pem.Contains("BEGIN CERTIFICATE", StringComparison.Ordinal)
            ? Shared.GetOrAdd(pem, Create)
            : throw new AmazonClientException($"expected certificates in the CA bundle {caFile}, found none");
    }

    /// <param name="url">Null for the SDK's choice.</param>
    public void Configure(ClientConfig config, string? url, string region)
    {
        // The SDK's own few retries also correct for a wrong clock.
        (config.HttpClientFactory, config.MaxErrorRetry) = (this, 2);
        if (url is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(region);
        }
        else
        {
            (config.ServiceURL, config.AuthenticationRegion) = (url, region);
        }
    }

    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => http;

    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    private static AwsConnections Create(string pem)
    {
        // The SDK follows redirects itself, since they need a new signature.
        SocketsHttpHandler handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectTimeout = S3Call.ResponseTimeout,
            PooledConnectionLifetime = ConnectionLife,
        }.DialByProxyRules();
        if (pem.Length > 0)
        {
            handler.SslOptions.CertificateChainPolicy =
                new() { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
            handler.SslOptions.CertificateChainPolicy.CustomTrustStore.ImportFromPem(pem);
        }

        return new AwsConnections(new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan });
    }
}
