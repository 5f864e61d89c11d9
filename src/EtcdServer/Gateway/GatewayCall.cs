using System.Security.Cryptography.X509Certificates;
using Keelson.Rpc;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.EtcdServer.Gateway;

/// <summary>A call that came as JSON over HTTP.</summary>
/// <remarks>
/// It has no <see cref="RpcCall.ClientName"/>: in etcd a certificate does not make its owner a user of the gateway
/// (etcd 3.5, auth/store.go, AuthInfoFromTLS).
/// </remarks>
internal sealed class GatewayCall : RpcCall, IDisposable
{
    /// <summary>Headers with this prefix become metadata (grpc-gateway, runtime/mux.go).</summary>
    private const string MetadataPrefix = "Grpc-Metadata-";

    private readonly HttpContext _context;
    private readonly CancellationTokenSource _ending;
    private RpcStatus _reason = RpcStatus.Canceled;

    public GatewayCall(HttpContext context, string method)
    {
        _context = context;
        Method = method;
        Peer = PeerName.Of(context.Features.Get<IHttpConnectionFeature>());
        _ending = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
    }

    public override string Method { get; }

    public override string Peer { get; }

    public override CancellationToken CancellationToken => _ending.Token;

    public override TimeSpan? TimeLeft => null;

    public override X509Certificate2? ClientCertificate => _context.Connection.ClientCertificate;

    public override RpcStatus CancellationStatus => _reason;

    /// <remarks>The token of a user is in the header Authorization, without a scheme.</remarks>
    public override string? GetMetadata(string key)
    {
        IHeaderDictionary headers = _context.Request.Headers;
        return key is "token" or "authorization" && headers.Authorization.Count > 0
            ? headers.Authorization[0]
            : headers.TryGetValue(MetadataPrefix + key, out var values) ? values.FirstOrDefault() : null;
    }

    public override void Cancel(RpcStatus reason)
    {
        _reason = reason;
        _ending.Cancel();
    }

    public void Dispose() => _ending.Dispose();
}
