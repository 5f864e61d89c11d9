using System.Net.Security;
using System.Text;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using Keelson.Rpc.Certificates;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Discovery;

/// <summary>
/// Joins a new cluster at a discovery service, which is any etcd or store: registers there and waits for the others
/// (etcd 3.6, v3discovery/discovery.go).
/// </summary>
internal sealed class DiscoveryService(StoreServerOptions options, ILogger logger)
{
    private readonly string _registry = $"/_etcd/registry/{options.Discovery.Token}";

    private string OwnKey
    {
        get
        {
            IEnumerable<string> urls = options.InitialAdvertisePeerUrls.Select(static url => url.ToString());
            return $"{_registry}/members/{NodeIdentity.MemberOf(urls, options.Discovery.Token)}";
        }
    }

    /// <summary>The text of --initial-cluster, when all members are there.</summary>
    /// <exception cref="IOException">There is no such cluster, or it is full; in etcd's words.</exception>
    public async Task<string> JoinAsync(CancellationToken cancellationToken)
    {
        using var channel = new EtcdChannel(new EtcdChannelOptions
        {
            Endpoints = [.. options.Discovery.Endpoints.Select(ToUri)],
            ConnectTimeout = options.Discovery.DialTimeout,
            KeepAliveInterval = options.Discovery.KeepAliveTime,
            KeepAliveTimeout = options.Discovery.KeepAliveTimeout,
            Tls = ReadTls(),
        });
        string own = OwnKey;
        for (bool isRegistered = false; ; await Task.Delay(RetryDelays.AfterFailure, cancellationToken))
        {
            EtcdClient? client = await TrySignInAsync(channel, cancellationToken);
            if (client is null || await TryReadAsync(client, cancellationToken) is not { } cluster)
            {
                continue;
            }

            if (!cluster.HasSlotFor(own))
            {
                throw Error("discovery: cluster is full");
            }

            isRegistered = isRegistered || await TryRegisterAsync(client, own, cancellationToken);
            if (isRegistered && cluster.IsComplete && cluster.Members.Any(member => member.Key == own))
            {
                logger.FoundCluster(options.Discovery.Token, cluster.Text);
                return cluster.Text;
            }
        }
    }

    private static IOException Error(string reason) => new($"failed to join discovery cluster ({reason})");

    private static Uri ToUri(string endpoint)
    {
        string url = endpoint.Contains("://", StringComparison.Ordinal) ? endpoint : $"http://{endpoint}";
        return Uri.TryCreate(IPText.Expand(url), UriKind.Absolute, out Uri? uri)
            ? uri
            : throw new IOException($"--discovery-endpoints: \"{endpoint}\" is not an address");
    }

    /// <summary>Null if the service does not respond.</summary>
    private async Task<RegisteredCluster?> TryReadAsync(EtcdClient client, CancellationToken cancellationToken)
    {
        RpcResult<RangeReply> size = await client.RangeAsync(
            new RangeCommand(KeyBounds.Single(ToBytes($"{_registry}/_config/size"))), cancellationToken);
        RpcResult<RangeReply> members = await client.RangeAsync(
            new RangeCommand(KeyBounds.Prefix(ToBytes($"{_registry}/members"))), cancellationToken);
        if (size.Value is not { } written || members.Value is not { } registered)
        {
            logger.DiscoveryFailed((size.IsOK ? members.Status : size.Status).ToString());
            return null;
        }

        return RegisteredCluster.Of(
            ReadSize(written),
            registered.Values.Select(static value => new RegisteredMember(
                ToText(value.Key).Trim(), ToText(value.Value).Trim(), value.CreateRevision)));
    }

    private static int ReadSize(RangeReply reply) => reply.Values.Count == 0
        ? throw Error("discovery: size key not found")
        : int.TryParse(
            ToText(reply.Values[0].Value), NumberStyles.None, CultureInfo.InvariantCulture, out int size) && size > 0
            ? size
            : throw Error("discovery: size key is bad");

    private async Task<bool> TryRegisterAsync(EtcdClient client, string own, CancellationToken cancellationToken)
    {
        string urls = string.Join(',', options.InitialAdvertisePeerUrls.Select(url => $"{options.Name}={url}"));
        RpcResult<PutReply> result = await client.PutAsync(
            new PutCommand(ToBytes(own), ToBytes(urls)), cancellationToken);
        if (!result.IsOK)
        {
            logger.DiscoveryFailed(result.Status.ToString());
        }

        return result.IsOK;
    }

    /// <summary>Null if the service does not respond.</summary>
    private async Task<EtcdClient?> TrySignInAsync(EtcdChannel channel, CancellationToken cancellationToken)
    {
        var calls = new EtcdCallOptions { Timeout = options.Discovery.RequestTimeout };
        string[] user = options.Discovery.User.Split(':', 2);
        if (user[0].Length == 0)
        {
            return new EtcdClient(channel, calls);
        }

        RpcResult<EtcdCallOptions> result = await channel.SignInAsync(
            user[0], user.Length > 1 ? user[1] : options.Discovery.Password, calls, cancellationToken);
        if (result.IsOK)
        {
            return new EtcdClient(channel, result.Value);
        }

        logger.DiscoveryFailed(result.Status.ToString());
        return result.Status.Code is StatusCode.Unavailable or StatusCode.DeadlineExceeded or StatusCode.Canceled
            ? null
            : throw Error(result.Status.Message ?? "");
    }

    private SslClientAuthenticationOptions ReadTls()
    {
        static string? OrNull(string file) => file.Length > 0 ? file : null;

        DiscoveryOptions service = options.Discovery;
        SslClientAuthenticationOptions tls = ClientTls.Read(
            OrNull(service.AuthorityFile), OrNull(service.CertificateFile), OrNull(service.KeyFile));
        if (service.TrustsAll)
        {
            ClientTls.AcceptAny(tls);
        }

        return tls;
    }

    private static byte[] ToBytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string ToText(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);
}
