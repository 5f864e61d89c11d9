using Keelson.Base;
using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>
/// Shrinks a cluster to the replicas that are wanted. During a rollout they disagree on that number, so none that runs
/// is ever removed by another, and one that was removed too early joins again at its next start.
/// </summary>
internal sealed class ReplicaKeeper(ClusterStore cluster, ClusterReplicas replicas, Uri own, ILogger logger)
    : IAsyncDisposable
{
    /// <summary>Kubernetes and .NET's host allow a program 30 s to stop.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private Dictionary<Uri, long> _awaySince = [];
    private Task _running = Task.CompletedTask;

    public void Start() => _running = Task.Run(RunAsync);

    /// <summary>A replica that is no longer wanted leaves while its vote still counts for that decision.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
        using var timeout = new CancellationTokenSource(LeaveTimeout);
        try
        {
            // Replicas that stop together are refused until the removal before theirs is complete.
            while (replicas.IsSurplus(own) && !cluster.Stopped.IsCompleted && !await TryRemoveAsync(own, timeout.Token))
            {
                await Task.Delay(RetryDelays.AfterFailure, timeout.Token);
            }
        }
        catch (OperationCanceledException)
        {
            logger.ReplicaNotRemoved(own, "it stops as a member, and the others remove it if they are a majority");
        }
    }

    private async Task RunAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(RetryDelays.AfterFailure, _stopping.Token);
                foreach (Uri address in FindDeparted())
                {
                    _awaySince.Remove(address);
                    await TryRemoveAsync(address, _stopping.Token);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // This replica stops.
        }
    }

    /// <summary>Only the leader looks, because a replica that the leader reaches is not away.</summary>
    private Uri[] FindDeparted()
    {
        try
        {
            long now = replicas.Time.GetTimestamp();
            _awaySince = (cluster.IsLeader ? cluster.Members : [])
                .Where(member => !member.IsConnected && replicas.IsSurplus(member.Address))
                .Select(static member => member.Address).Distinct()
                .ToDictionary(static address => address, address => _awaySince.GetValueOrDefault(address, now));
        }
        catch (Exception exception) when (exception is StoreException or StoreDamageException)
        {
            // This member takes the others' data, and leads no longer.
            _awaySince.Clear();
        }

        return
            [.. _awaySince.Keys.Where(each => replicas.Time.GetElapsedTime(_awaySince[each]) >= replicas.RemovalDelay)];
    }

    private async Task<bool> TryRemoveAsync(Uri address, CancellationToken cancellation)
    {
        try
        {
            await cluster.RemoveMemberAsync(address, cancellation);
            logger.ReplicaRemoved(address, replicas.Count);
            return true;
        }
        catch (Exception exception) when (exception is InvalidOperationException or StoreException)
        {
            logger.ReplicaNotRemoved(address, exception.Message);
            return false;
        }
    }
}
