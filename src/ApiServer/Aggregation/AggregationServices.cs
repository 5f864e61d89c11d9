using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Streams;
using Keelson.Objects.ApiregistrationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Aggregation;

/// <summary>
/// What aggregated APIs are followed with. The writer is made later, as its admission waits for them.
/// </summary>
internal sealed record AggregationServices(
    ObjectStorage Storage, Func<ObjectWriter> Writer, ServedKinds Kinds, TimeProvider Time, ILogger Logger)
{
    /// <summary>By this, aggregated servers recognise this one.</summary>
    public required X509Certificate2 Identity { get; init; }

    /// <summary>Null for TCP.</summary>
    public Func<SocketsHttpConnectionContext, CancellationToken, ValueTask<Stream>>? Connect { get; init; }

    /// <summary>A client that trusts a server as its APIService says.</summary>
    public HttpMessageInvoker CreateClient(APIServiceSpec spec) => Dialer.CreateClient(
        new SslClientAuthenticationOptions
        {
            ClientCertificates = [Identity],
            RemoteCertificateValidationCallback = (_, certificate, _, faults) =>
                faults == SslPolicyErrors.None || (spec.InsecureSkipTLSVerify && certificate is not null),
            CertificateChainPolicy = PolicyOf(spec.CaBundle),
        },
        connect: Connect);

    /// <summary>Null for the machine's own roots. A bundle that cannot be read trusts nobody.</summary>
    private static X509ChainPolicy? PolicyOf(byte[]? bundle)
    {
        if (bundle is not { Length: > 0 })
        {
            return null;
        }

        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        try
        {
            policy.CustomTrustStore.ImportFromPem(Encoding.ASCII.GetString(bundle));
        }
        catch (CryptographicException)
        {
            policy.CustomTrustStore.Clear();
        }

        return policy;
    }
}
