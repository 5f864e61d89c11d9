namespace Keelson.Compatibility.Processes;

/// <summary>Runs puts with etcdctl beside a test; each must succeed.</summary>
internal sealed class SteadyPuts : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;
    private int _count;

    /// <param name="cluster">The cluster to write to.</param>
    /// <param name="member">The member that receives the puts.</param>
    public SteadyPuts(ClusterProcesses cluster, int member)
    {
        _running = Task.Run(() =>
        {
            while (!_stopping.IsCancellationRequested)
            {
                cluster.Etcdctl([member], "put", "k", $"{_count}").RequireSuccess();
                Interlocked.Increment(ref _count);
                // Without a pause, starting etcdctl would take a whole processor from the cluster.
                _stopping.Token.WaitHandle.WaitOne(Interval);
            }
        });
    }

    /// <summary>Waits for the end of the put that is under way, or of the next one; fails if a put failed.</summary>
    public void WaitForOne()
    {
        int enough = Volatile.Read(ref _count) + 1;
        while (Volatile.Read(ref _count) < enough && !_running.Wait(Interval))
        {
        }
    }

    /// <summary>Returns the number of puts; fails if one of them failed.</summary>
    public int Stop()
    {
        _stopping.Cancel();
        _running.GetAwaiter().GetResult();
        return _count;
    }

    public void Dispose()
    {
        _stopping.Cancel();
        _running.ContinueWith(
            static _ => { }, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default).Wait();
        _stopping.Dispose();
    }
}
