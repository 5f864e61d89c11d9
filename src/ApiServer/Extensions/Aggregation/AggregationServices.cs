using System.Net.Security;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Objects.ApiregistrationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Extensions.Aggregation;

/// <summary>The dependencies of the aggregator.</summary>
internal sealed record AggregationServices(
    ObjectStorage Storage, ObjectWriter Writer, ServedKinds Kinds, TimeProvider Time, ILogger Logger)
{
    /// <summary>Makes TLS settings with the certificate by which aggregated servers recognise this one.</summary>
    public required Func<SslClientAuthenticationOptions> Identity { get; init; }

    /// <summary>Changes with that certificate.</summary>
    public Func<int>? KeyVersion { get; init; }

    public Dialer Dialer { get; init; } = Dialer.Direct;

    /// <summary>A client that trusts a server as its APIService says.</summary>
    public HttpMessageInvoker CreateClient(APIServiceSpec spec)
    {
        SslClientAuthenticationOptions tls = Identity();
        if (spec.InsecureSkipTLSVerify)
        {
            tls.CertificateChainPolicy = ChainPolicies.Unverified();
            tls.RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null;
        }

        return Dialer.CreateClient(
            spec.InsecureSkipTLSVerify ? tls : BundleTrust.Apply(spec.CaBundle, tls), keyVersion: KeyVersion);
    }
}
