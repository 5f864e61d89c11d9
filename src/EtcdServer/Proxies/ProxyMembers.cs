using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Etcd;
using Keelson.Rpc;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Proxies;

/// <summary>
/// Lists proxies instead of the members, so that clients which ask for addresses stay with them. Proxies find each
/// other by keys with leases, in the format of etcd's (3.6, proxy/grpcproxy/register.go).
/// </summary>
internal sealed class ProxyMembers(Upstream upstream, GrpcProxyOptions options, ILogger logger)
{
    public const string ListPath = "/etcdserverpb.Cluster/MemberList";

    private byte[] Prefix => Encoding.UTF8.GetBytes($"{options.Namespace}{options.ResolverPrefix}/");

    public async ValueTask<RpcResult<MemberListResponse>> ListAsync(RpcCall call)
    {
        var list = new MemberListResponse { Header = new ResponseHeader() };
        if (options.ResolverPrefix.Length > 0)
        {
            RpcResult<RangeReply> found =
                await upstream.Client.RangeAsync(new RangeCommand(KeyBounds.Prefix(Prefix)), call.CancellationToken);
            using RangeReply? reply = found.Value;
            list.Members.AddRange(reply?.Values.Select(static each => Read(each.Value.Span)).OfType<Member>() ?? []);
        }

        if (list.Members.Count == 0)
        {
            list.Members.Add(new Member { Name = Environment.MachineName, ClientURLs = { options.Advertised } });
        }

        return list;
    }

    /// <summary>Keeps this proxy registered until it is stopped.</summary>
    public async Task RegisterAsync(CancellationToken stopping)
    {
        while (options.ResolverPrefix.Length > 0)
        {
            RpcResult<LeaseReply> lease =
                await upstream.Client.LeaseGrantAsync(default, options.ResolverSeconds, stopping);
            RpcStatus end = lease.IsOK ? await HoldAsync(lease.Value.Lease, stopping) : lease.Status;
            stopping.ThrowIfCancellationRequested();
            logger.CannotRegister($"{end}");
            await Task.Delay(RetryDelays.AfterFailure, stopping);
        }
    }

    private async Task<RpcStatus> HoldAsync(Base.Identity.LeaseId lease, CancellationToken stopping)
    {
        var value = new JsonObject
        {
            ["Op"] = 0,
            ["Addr"] = options.Advertised,
            ["Metadata"] = new JsonObject { ["name"] = Environment.MachineName }.ToJsonString(),
        };
        byte[] key = [.. Prefix, .. Encoding.UTF8.GetBytes(options.Advertised)];
        var put = new PutCommand(key, Encoding.UTF8.GetBytes(value.ToJsonString())) { Lease = lease };
        try
        {
            RpcStatus status = (await upstream.Client.PutAsync(put, stopping)).Status;
            if (status.IsOK)
            {
                logger.Registered(options.Advertised, options.ResolverSeconds);
            }

            while (status.IsOK)
            {
                await Task.Delay(TimeSpan.FromSeconds(Math.Min(options.ResolverSeconds, 3600) / 3.0), stopping);
                RpcResult<LeaseReply> renewed = await upstream.Client.LeaseKeepAliveAsync(lease, stopping);
                status = renewed.Value?.TtlSeconds <= 0 ? EtcdErrors.LeaseNotFound : renewed.Status;
            }

            return status;
        }
        finally
        {
            if (stopping.IsCancellationRequested)
            {
                await upstream.Client.LeaseRevokeAsync(lease, CancellationToken.None);
            }
        }
    }

    /// <summary>Null for a value that somebody else has put there.</summary>
    private static Member? Read(ReadOnlySpan<byte> value)
    {
        try
        {
            JsonNode? entry = JsonNode.Parse(value);
            string? name = (string?)JsonNode.Parse((string?)entry?["Metadata"] ?? "{}")?["name"];
            return (string?)entry?["Addr"] is { } address
                ? new Member { Name = name ?? "", ClientURLs = { address } }
                : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }
}
