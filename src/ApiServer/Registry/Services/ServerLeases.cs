using System.Net;
using System.Text;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The live API servers that share a store. Each has a key with a store lease, which expires when the server is gone.
/// Renewing a lease creates no revision.
/// </summary>
internal sealed class ServerLeases(IKeyValueStore store)
{
    /// <summary>
    /// Followed by address and port. The value is the newest version of Kubernetes that it can serve.
    /// </summary>
    public const string Prefix = "/registry/apiservers/";

    /// <summary>kubernetes, pkg/controlplane/instance.go: DefaultEndpointReconcilerTTL.</summary>
    private const int TtlSeconds = 15;

    private LeaseId _lease;

    /// <summary>Renews this server's lease, and returns all live servers, newest first.</summary>
    public async ValueTask<ApiResult<List<IPEndPoint>>> RenewAsync(IPEndPoint own, CancellationToken cancellation)
    {
        bool isAlive = _lease != default
            && await store.LeaseKeepAliveAsync(_lease, cancellation) is { IsOK: true, Value.TtlSeconds: > 0 };
        if (isAlive && await ReadAsync(cancellation) is { IsOK: true } all && all.Value.Contains(own))
        {
            return all;
        }

        RpcResult<LeaseReply> granted = await store.LeaseGrantAsync(default, TtlSeconds, cancellation);
        if (!granted.IsOK)
        {
            return StorageErrors.Of(granted.Status);
        }

        _lease = granted.Value.Lease;
        byte[] newest = Versions.VersionStore.TextOf(KubernetesVersion.Newest);
        RpcResult<PutReply> put = await store.PutAsync(
            new PutCommand(Encoding.UTF8.GetBytes(Prefix + own), newest) { Lease = _lease }, cancellation);
        return put.IsOK ? await ReadAsync(cancellation) : StorageErrors.Of(put.Status);
    }

    /// <summary>Removes this server, and returns the others.</summary>
    public async ValueTask<ApiResult<List<IPEndPoint>>> LeaveAsync(CancellationToken cancellation)
    {
        RpcStatus status = await store.LeaseRevokeAsync(_lease, cancellation);
        return status.IsOK ? await ReadAsync(cancellation) : StorageErrors.Of(status);
    }

    private async ValueTask<ApiResult<List<IPEndPoint>>> ReadAsync(CancellationToken cancellation)
    {
        RpcResult<RangeReply> read =
            await store.RangeAsync(new RangeCommand(KeyBounds.Prefix(Encoding.UTF8.GetBytes(Prefix))), cancellation);
        if (!read.IsOK)
        {
            return StorageErrors.Of(read.Status);
        }

        using RangeReply all = read.Value;
        return all.Values.OrderByDescending(static entry => entry.ModRevision.Value)
            .Select(static entry =>
                IPText.TryParseEndPoint(ObjectKeys.NameIn(entry.Key.Span), out IPEndPoint? at) ? at : null)
            .OfType<IPEndPoint>().ToList();
    }
}
