using Google.Protobuf;
using Grpc.Core;
using Keelson.Base;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.Hosting.Stores;

/// <summary>
/// The members of the store, queried through the socket of the master that runs over a data directory.
/// </summary>
internal sealed class StoreMembers(string directory, TimeProvider time) : IDisposable
{
    private const int TriesMax = 3;

    /// <summary>After a start, members need five seconds to count as healthy.</summary>
    private static readonly TimeSpan HealthTimeout = TimeSpan.FromSeconds(8);

    private static readonly EtcdCallOptions Once =
        new() { Retry = RetryRule.Never, Timeout = TimeSpan.FromSeconds(10) };

    private readonly EtcdChannel _channel = new(new EtcdChannelOptions { Endpoints = [UrlIn(directory)] });

    public static string SocketIn(string directory) => Path.Combine(directory, "store.sock");

    public static Uri UrlIn(string directory) =>
        new($"unix://{string.Join('/', SocketIn(directory).Split('/').Select(Uri.EscapeDataString))}");

    /// <summary>As this member knows them, with or without a majority.</summary>
    /// <exception cref="IOException">The master does not run.</exception>
    public async Task<IReadOnlyList<Member>> ListAsync() =>
        (await CallAsync("MemberList", new MemberListRequest(), MemberListResponse.Parser)).Members;

    /// <exception cref="IOException">The store refuses.</exception>
    public Task RemoveAsync(Member member) =>
        CallAsync("MemberRemove", new MemberRemoveRequest { ID = member.ID }, MemberRemoveResponse.Parser);

    public void Dispose() => _channel.Dispose();

    /// <summary>Repeats a call that an election interrupted. All of these calls may be made twice.</summary>
    private async Task<TResponse> CallAsync<TRequest, TResponse>(
        string name, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>, new()
    {
        Method<TRequest, TResponse> method =
            MessageMethod.Create<TRequest, TResponse>(MethodType.Unary, $"/etcdserverpb.Cluster/{name}", parser);
        RpcResult<TResponse> result = await CallWhenHealthyAsync(method, request);
        for (int tries = 1; tries < TriesMax && WasInterrupted(result.Status); tries++)
        {
            result = await CallWhenHealthyAsync(method, request);
            if (request is MemberRemoveRequest && result.Status == EtcdErrors.MemberNotFound)
            {
                // The interrupted call took effect.
                return new TResponse();
            }
        }

        return result.IsOK ? result.Value : throw new IOException(result.Status == EtcdErrors.Unhealthy
            ? "another master or arbiter is down, and the rest would lack a majority: start it, or let it leave first"
            : $"the store at {SocketIn(directory)} says: {result.Status.Message}");
    }

    private static bool WasInterrupted(RpcStatus status) =>
        status == EtcdErrors.TimedOutLeaderFailure || status == EtcdErrors.LeaderChanged;

    private async Task<RpcResult<TResponse>> CallWhenHealthyAsync<TRequest, TResponse>(
        Method<TRequest, TResponse> method, TRequest request)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        long started = time.GetTimestamp();
        RpcResult<TResponse> result = await _channel.CallAsync(method, request, Once);
        while (result.Status == EtcdErrors.Unhealthy && time.GetElapsedTime(started) < HealthTimeout)
        {
            await Task.Delay(RetryDelays.UntilOthersAct, time);
            result = await _channel.CallAsync(method, request, Once);
        }

        return result;
    }
}
