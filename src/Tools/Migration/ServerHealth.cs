using Google.Protobuf;
using Grpc.Core;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.EtcdServer.Mirroring;
using Keelson.Hosting.Stores;
using Keelson.Rpc;
using Keelson.Tools.Processes;

namespace Keelson.Tools.Migration;

/// <summary>Asks servers what <c>etcdctl endpoint health</c> asks: for a linearizable read, and for alarms.</summary>
internal static class ServerHealth
{
    private static readonly ByteString Key = ByteString.CopyFromUtf8("health");
    private static readonly KeyValuePair<string, string> NeedsLeader = new("hasleader", "true");

    /// <summary>Prints a line for each endpoint, and returns the exit code.</summary>
    public static async Task<int> CheckAsync(ServerAddress servers, TimeSpan timeout)
    {
        bool[] results = await Task.WhenAll(servers.Endpoints.Select(async endpoint =>
        {
            ServerAddress server = servers with { Endpoints = [endpoint] };
            using var deadline = new CancellationTokenSource(timeout);
            if (await FindErrorAsync(server, deadline.Token) is not { } error)
            {
                await Console.Out.WriteLineAsync($"{server} is healthy");
                return true;
            }

            string reason = deadline.IsCancellationRequested ? $"no response in {timeout.TotalSeconds} s" : error;
            await Console.Error.WriteLineAsync($"{server} is unhealthy: {reason}");
            return false;
        }));
        return results.Contains(false) ? ExitCode.Failure : ExitCode.Success;
    }

    private static async Task<string?> FindErrorAsync(ServerAddress server, CancellationToken deadline)
    {
        try
        {
            using ServerConnection connection = await server.ConnectAsync(deadline);
            RpcResult<RangeResponse> read = await CallAsync(
                connection, "KV/Range", new RangeRequest { Key = Key }, RangeResponse.Parser, deadline);
            if (!read.IsOK && !IsRefusal(read.Status))
            {
                return read.Status.Message;
            }

            RpcResult<AlarmResponse> alarms = await CallAsync(
                connection, "Maintenance/Alarm", new AlarmRequest(), AlarmResponse.Parser, deadline);
            if (!alarms.IsOK)
            {
                return IsRefusal(alarms.Status) ? null : alarms.Status.Message;
            }

            string[] raised = [.. alarms.Value!.Alarms.Select(static each => $"{each.Alarm}".ToUpperInvariant())];
            return raised.Length == 0 ? null : $"it has the alarm {string.Join(", ", raised.Distinct())}";
        }
        catch (MirrorException exception)
        {
            return exception.Message;
        }
    }

    /// <summary>A server without a leader says so before it looks at the user, since the calls ask for one.</summary>
    private static bool IsRefusal(RpcStatus status) =>
        status == EtcdErrors.PermissionDenied || status == EtcdErrors.UserNameIsEmpty;

    /// <summary>One attempt shows its cause, which retries up to the deadline would hide.</summary>
    private static ValueTask<RpcResult<TResponse>> CallAsync<TRequest, TResponse>(
        ServerConnection server, string name, TRequest request, MessageParser<TResponse> parser, CancellationToken end)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> => server.Channel.CallAsync(
            MessageMethod.Create<TRequest, TResponse>(MethodType.Unary, $"/etcdserverpb.{name}", parser),
            request,
            server.Options with { Retry = RetryRule.Never, Metadata = [.. server.Options.Metadata, NeedsLeader] },
            end);
}
