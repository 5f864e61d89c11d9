using System.Net.Security;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Hosting.Flags;
using Keelson.Rpc;
using Keelson.Rpc.Certificates;

namespace Keelson.Hosting.Stores;

/// <summary>A connection to one member of the store, as a master's data directory says how to make it.</summary>
internal sealed class StoreConnection : IDisposable
{
    /// <summary>Each live API server has a key here: its address and port.</summary>
    public const string ServersPrefix = "/registry/apiservers/";

    private readonly EtcdCallOptions _once;

    private StoreConnection(EtcdChannelOptions channel, TimeSpan timeout)
    {
        Address = channel.Endpoints[0].OriginalString;
        Channel = new EtcdChannel(channel);
        _once = new EtcdCallOptions { Retry = RetryRule.Never, Timeout = timeout };
    }

    public string Address { get; }

    public EtcdChannel Channel { get; }

    /// <summary>Connects to the master's own member, or to each endpoint of an external store.</summary>
    /// <param name="timeout">The time limit of each call.</param>
    /// <exception cref="IOException">A certificate cannot be read.</exception>
    public static StoreConnections Open(string directory, ClusterSettings cluster, TimeSpan timeout)
    {
        if (cluster.StoreUrls is not { } endpoints)
        {
            return new([OpenOwn(directory, timeout)]);
        }

        Func<SslClientAuthenticationOptions> tls =
            ClientTls.Follow(cluster.StoreCAFile, cluster.StoreCertificateFile, cluster.StoreKeyFile);
        return Open(new ExternalStoreOptions(endpoints) { TlsPerConnection = tls }, timeout);
    }

    public static StoreConnections Open(ExternalStoreOptions store, TimeSpan timeout) => new(
    [
        .. from endpoint in StoreEndpoints.Read(store.Servers).OfType<Uri>()
           select new StoreConnection(
               new() { Endpoints = [endpoint], TlsPerConnection = store.TlsPerConnection }, timeout),
    ]);

    /// <summary>Connects to the master's own member.</summary>
    public static StoreConnection OpenOwn(string directory, TimeSpan timeout) =>
        new(new() { Endpoints = [StoreMembers.UrlIn(directory)] }, timeout);

    /// <summary>Unlike this connection's own calls, a client's are repeated within their time limit.</summary>
    public EtcdClient CreateClient() => new(Channel, new EtcdCallOptions { Timeout = _once.Timeout });

    public Task<RpcResult<StatusResponse>> ReadStatusAsync() =>
        CallAsync("Maintenance/Status", new StatusRequest(), StatusResponse.Parser);

    /// <summary>As this member knows them.</summary>
    public Task<RpcResult<MemberListResponse>> ListMembersAsync() =>
        CallAsync("Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser);

    /// <param name="needsMajority">Otherwise the member responds from its local state.</param>
    /// <param name="hasValues">Otherwise only keys are sent.</param>
    public Task<RpcResult<RangeResponse>> ListKeysAsync(string prefix, bool needsMajority, bool hasValues = false)
    {
        var keys = KeyBounds.Prefix(Encoding.UTF8.GetBytes(prefix));
        var request = new RangeRequest
        {
            Key = ByteString.CopyFrom(keys.Key.Span),
            RangeEnd = ByteString.CopyFrom(keys.RangeEnd.Span),
            KeysOnly = !hasValues,
            Serializable = !needsMajority,
        };
        return CallAsync("KV/Range", request, RangeResponse.Parser);
    }

    public void Dispose() => Channel.Dispose();

    public async Task<RpcResult<TResponse>> CallAsync<TRequest, TResponse>(
        string name, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        await Channel.CallAsync(
            MessageMethod.Create<TRequest, TResponse>(MethodType.Unary, $"/etcdserverpb.{name}", parser),
            request,
            _once);
}
