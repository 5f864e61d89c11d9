using System.Diagnostics;
using Grpc.Core;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;
using StatusCode = Keelson.Rpc.StatusCode;

namespace Keelson.Cli.Tools;

/// <summary>
/// Waits for the store, and reports that, so that the parts of a cluster can be started in any order.
/// </summary>
internal sealed class StoreWait(EtcdChannel channel, string servers, string flag)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private static readonly Method<RangeRequest, RangeResponse> Range =
        MessageMethod.Create<RangeRequest, RangeResponse>(
            MethodType.Unary, "/etcdserverpb.KV/Range", RangeResponse.Parser);

    /// <summary>One attempt per call; the next call uses the next server.</summary>
    private static readonly EtcdCallOptions Once =
        new() { Retry = RetryRule.Never, Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>False if <paramref name="stop"/> completed first.</summary>
    /// <exception cref="IOException">The store answers but refuses to serve.</exception>
    public async Task<bool> RunAsync(Task stop)
    {
        long? loggedAt = null;
        while (!stop.IsCompleted)
        {
            RpcStatus status = await ProbeAsync();
            if (status.IsOK)
            {
                return true;
            }

            if (status.Code is not (StatusCode.Unavailable or StatusCode.DeadlineExceeded))
            {
                throw new IOException($"the store at {servers} refuses to answer: {status}");
            }

            if (loggedAt is null || Stopwatch.GetElapsedTime(loggedAt.Value) > LogInterval)
            {
                loggedAt = Stopwatch.GetTimestamp();
                await Console.Error.WriteLineAsync(
                    $"waiting for the store at {servers}: {status.Message}; is it running, and is this its address "
                    + $"({flag})?");
            }

            await Task.WhenAny(stop, Task.Delay(RetryDelays.AfterFailure));
        }

        return false;
    }

    /// <summary>Sends a linearizable read, which requires a quorum.</summary>
    private async Task<RpcStatus> ProbeAsync()
    {
        var request = new RangeRequest
        {
            Key = Google.Protobuf.ByteString.CopyFromUtf8("/registry/health"),
            CountOnly = true,
        };
        return (await channel.CallAsync(Range, request, Once)).Status;
    }
}
