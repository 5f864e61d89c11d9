using System.Diagnostics.Metrics;
using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Host;
using Keelson.StoreServer.Certificates;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.StoreServer.Membership;

/// <summary>
/// Carries requests between masters and arbiters over their members' port, which works without a majority and without
/// an API server. The store does not look into them.
/// </summary>
/// <param name="security">A member's certificate files.</param>
/// <exception cref="IOException">A file cannot be read, or its content is invalid.</exception>
internal sealed class MachineRequests(TransportSecurity security)
{
    private readonly PeerTls _tls =
        new(new TransportTls(security, TlsLimits.Of(new StoreServerOptions())), checksAddresses: false);

    private PeerOptions Anonymous => new()
    {
        Cluster = default,
        Self = default,
        Random = new SystemRandom(),
        SecureOutgoing = _tls.ConnectAsync,
        SecureIncoming = _tls.AcceptAsync,
    };

    /// <param name="respond">See <see cref="StoreServerOptions.RespondAsMachine"/>.</param>
    public static async Task<PeerResponse> RespondAsync(
        Func<string, CancellationToken, Task<byte[]?>>? respond, PeerRequest request, CancellationToken cancellation)
    {
        try
        {
            byte[]? response =
                respond is null ? null : await respond(Encoding.UTF8.GetString(request.Message.Span), cancellation);
            return response is null ? PeerResponse.Of(EtcdErrors.NotCapable) : new(RpcStatus.OK, default, response);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return PeerResponse.Of(new RpcStatus(StatusCode.Aborted, exception.Message));
        }
    }

    /// <summary>Null if the machine does not know the path.</summary>
    /// <exception cref="IOException">The machine does not respond, or refuses.</exception>
    public async Task<byte[]?> CallAsync(string url, string path, CancellationToken cancellation)
    {
        EndpointUrl at = PeerUrls.Parse([url])?[0] ?? throw new IOException($"\"{url}\" is no URL");
        var request = new PeerRequest(PeerRequestKind.Machine, Encoding.UTF8.GetBytes(path));
        try
        {
            PeerResponse response = await new PeerCaller(Anonymous).CallAsync(default, at, request, cancellation);
            if (response.Status == EtcdErrors.NotCapable || response.Status == EtcdErrors.ClusterIdMismatch)
            {
                return null;
            }

            return response.Status.IsOK ? response.Message.ToArray() : throw new IOException(response.Status.Message);
        }
        catch (PeerUnreachableException exception)
        {
            throw new IOException(exception.Message, exception);
        }
    }

    /// <summary>Responds for a machine whose member does not run, until it is stopped.</summary>
    /// <exception cref="IOException">The address cannot be listened on.</exception>
    public async Task ServeAsync(EndpointUrl url, Func<string, CancellationToken, Task<byte[]?>> respond, Task stopped)
    {
        var self = new MemberId(new SystemRandom().Next() | 1);
        using var meter = new Meter("Keelson.MachineRequests");
        await using var listener = PeerListener.Start(
            [url], Anonymous with { Self = self }, new HeldPeer(respond), new(meter, self), NullLogger.Instance);
        await stopped;
    }

    private sealed class HeldPeer(Func<string, CancellationToken, Task<byte[]?>> respond) : WaitingPeer
    {
        public override Task<PeerResponse> RespondAsync(
            PeerHello hello, PeerRequest request, CancellationToken cancellationToken) =>
            request.Kind == PeerRequestKind.Machine
                ? MachineRequests.RespondAsync(respond, request, cancellationToken)
                : base.RespondAsync(hello, request, cancellationToken);
    }
}
