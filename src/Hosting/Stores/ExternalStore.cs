using Grpc.Core;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Hosting.Stores;

/// <summary>The connection of an API server to a store that runs elsewhere.</summary>
internal sealed class ExternalStore(ExternalStoreOptions options, HostContext context) : IDisposable
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private static readonly Method<RangeRequest, RangeResponse> Range =
        MessageMethod.Create<RangeRequest, RangeResponse>(
            MethodType.Unary, "/etcdserverpb.KV/Range", RangeResponse.Parser);

    /// <summary>One attempt per call; the next call uses the next server.</summary>
    private static readonly EtcdCallOptions Once =
        new() { Retry = RetryRule.Never, Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>
    /// A member without a leader refuses these calls instead of letting them wait, and the client tries the next member
    /// (etcd 3.5, client/v3: WithRequireLeader).
    /// </summary>
    private static readonly EtcdCallOptions StoreCalls = new()
    {
        Metadata = [new("hasleader", "true")],
        Timeout = TimeSpan.FromSeconds(30),
    };

    private readonly EtcdChannel _channel = new(new EtcdChannelOptions
    {
        Endpoints = [.. StoreEndpoints.Read(options.Servers).OfType<Uri>()],
        TlsPerConnection = options.TlsPerConnection,
        Time = context.Time,
    });

    public void Dispose() => _channel.Dispose();

    /// <summary>Waits for the store, so that the parts of a cluster can be started in any order.</summary>
    /// <exception cref="IOException">The store responds but refuses to serve.</exception>
    public async Task<IKeyValueStore> ConnectAsync(CancellationToken stop)
    {
        long? loggedAt = null;
        while (true)
        {
            RpcStatus status = await ProbeAsync();
            if (status.IsOK)
            {
                return new EtcdClient(_channel, StoreCalls);
            }

            if (status.Code is not (StatusCode.Unavailable or StatusCode.DeadlineExceeded))
            {
                throw new IOException($"the store at {options.Servers} refuses requests: {status}");
            }

            if (loggedAt is null || context.Time.GetElapsedTime(loggedAt.Value) > LogInterval)
            {
                loggedAt = context.Time.GetTimestamp();
                await context.Warnings.WriteLineAsync(
                    $"waiting for the store at {options.Servers}: {status.Message}; is it running, "
                    + $"and is this its address ({options.FlagName})?", CancellationToken.None);
            }

            await Task.Delay(RetryDelays.UntilReady, context.Time, stop);
        }
    }

    /// <summary>Sends a linearizable read, which requires a quorum.</summary>
    private async Task<RpcStatus> ProbeAsync()
    {
        var request = new RangeRequest
        {
            Key = Google.Protobuf.ByteString.CopyFromUtf8("/registry/health"),
            CountOnly = true,
        };
        return (await _channel.CallAsync(Range, request, Once)).Status;
    }
}
