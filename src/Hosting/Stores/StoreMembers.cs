using Keelson.Base;
using Keelson.Etcd;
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

    private readonly StoreConnection _own = StoreConnection.OpenOwn(directory, TimeSpan.FromSeconds(10));

    public static string SocketIn(string directory) => Path.Combine(directory, "store.sock");

    public static Uri UrlIn(string directory) =>
        new($"unix://{string.Join('/', SocketIn(directory).Split('/').Select(Uri.EscapeDataString))}");

    /// <summary>As this member knows them, with or without a majority.</summary>
    /// <exception cref="IOException">The master does not run.</exception>
    public async Task<IReadOnlyList<Member>> ListAsync() => (await RepeatAsync(_own.ListMembersAsync)).Members;

    /// <exception cref="IOException">The store refuses.</exception>
    public Task RemoveAsync(Member member) => RepeatAsync(() => _own.CallAsync(
        "Cluster/MemberRemove", new MemberRemoveRequest { ID = member.ID }, MemberRemoveResponse.Parser));

    public void Dispose() => _own.Dispose();

    /// <summary>Repeats a call that an election interrupted. All of these calls may be made twice.</summary>
    private async Task<TResponse> RepeatAsync<TResponse>(Func<Task<RpcResult<TResponse>>> call)
        where TResponse : class, new()
    {
        RpcResult<TResponse> result = await CallWhenHealthyAsync(call);
        for (int tries = 1; tries < TriesMax && WasInterrupted(result.Status); tries++)
        {
            result = await CallWhenHealthyAsync(call);
            if (result.Status == EtcdErrors.MemberNotFound)
            {
                // The interrupted removal took effect.
                return new TResponse();
            }
        }

        return result.IsOK ? result.Value : throw new IOException(result.Status == EtcdErrors.Unhealthy
            ? "another master or arbiter is down, and the rest would lack a majority: start it, or let it leave first"
            : $"the store at {SocketIn(directory)} says: {result.Status.Message}");
    }

    private static bool WasInterrupted(RpcStatus status) =>
        status == EtcdErrors.TimedOutLeaderFailure || status == EtcdErrors.LeaderChanged;

    private async Task<RpcResult<TResponse>> CallWhenHealthyAsync<TResponse>(Func<Task<RpcResult<TResponse>>> call)
        where TResponse : class
    {
        long started = time.GetTimestamp();
        RpcResult<TResponse> result = await call();
        while (result.Status == EtcdErrors.Unhealthy && time.GetElapsedTime(started) < HealthTimeout)
        {
            await Task.Delay(RetryDelays.UntilOthersAct, time);
            result = await call();
        }

        return result;
    }
}
