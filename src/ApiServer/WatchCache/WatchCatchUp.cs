using System.Diagnostics.CodeAnalysis;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Base.Tasks;
using Keelson.Etcd;

namespace Keelson.ApiServer.WatchCache;

/// <summary>
/// Reads a kind's revision history from the store for watches that are behind its log, as all are after a restart.
/// Watches of one object or node need almost none of it, so all that wait share the next pass.
/// </summary>
internal sealed class WatchCatchUp(ObjectStorage storage, SelectorIndex index, EventLog log, TimeProvider time)
{
    /// <summary>
    /// While many watches come, a pause of this many times its length follows each pass. Without one, the passes would
    /// keep a core from the connections that they wait for.
    /// </summary>
    private const int PauseFactor = 4;

    /// <summary>Fewer watches get no pause, so that one with a long backlog reads its pieces at full speed.</summary>
    private const int CrowdMin = 4;

    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly HashSet<CatchUpRequest> _waiting = [];
    private bool _isSharing;

    /// <summary>Null on success. The request may then still be behind the log, and have no events.</summary>
    /// <param name="cancellation">Ends with the watch.</param>
    /// <param name="stopping">Ends with the server: a shared pass outlives the watch that began it.</param>
    public async Task<StatusError?> ReadAsync(
        CatchUpRequest request, CancellationToken cancellation, CancellationToken stopping)
    {
        if (!request.Scope.IsNarrow)
        {
            await RunPassAsync([request], cancellation);
        }
        else if (Enqueue(request))
        {
            _ = ShareAsync(stopping);
        }

        try
        {
            cancellation.ThrowIfCancellationRequested();
            // Task.WaitAsync would continue on the thread pool, outside the simulator's scheduler.
            await using CancellationTokenRegistration ending =
                cancellation.Register(() => request.Fail(new OperationCanceledException(cancellation)));
            return await request.Done;
        }
        finally
        {
            request.Complete(null);
            lock (_lock)
            {
                _waiting.Remove(request);
            }
        }
    }

    /// <summary>True if no shared pass is running.</summary>
    private bool Enqueue(CatchUpRequest request)
    {
        lock (_lock)
        {
            _waiting.Add(request);
            bool isFirst = !_isSharing;
            _isSharing = true;
            return isFirst;
        }
    }

    private List<CatchUpRequest> TakeWaiting()
    {
        lock (_lock)
        {
            List<CatchUpRequest> requests = [.. _waiting];
            _waiting.Clear();
            _isSharing = requests.Count > 0;
            return requests;
        }
    }

    private async Task ShareAsync(CancellationToken stopping)
    {
        while (TakeWaiting() is [_, ..] requests)
        {
            (long began, bool areMany) = (time.GetTimestamp(), requests.Count >= CrowdMin);
            await RunPassAsync(requests, stopping);
            TimeSpan pause = areMany ? PauseFactor * time.GetElapsedTime(began) : TimeSpan.Zero;
            await Task.Delay(pause < PauseMax ? pause : PauseMax, time, stopping).IgnoreCancellation();
        }
    }

    /// <summary>Completes all requests, whatever happens.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "The watches that wait report the exception.")]
    private async Task RunPassAsync(List<CatchUpRequest> requests, CancellationToken cancellation)
    {
        try
        {
            await ReadHistoryAsync(requests, cancellation);
            requests.ForEach(static request => request.Complete(null));
        }
        catch (Exception exception)
        {
            requests.ForEach(request => request.Fail(exception));
        }
    }

    private async Task ReadHistoryAsync(List<CatchUpRequest> requests, CancellationToken cancellation)
    {
        var scopes = new ScopeMap<CatchUpRequest[]>(index);
        foreach (IGrouping<WatchScope, CatchUpRequest> group in requests.GroupBy(static request => request.Scope))
        {
            scopes.Add(group.Key, [.. group]);
        }

        var first = new Revision(requests.Min(static request => request.Position.Value));
        Revision last = log.CompleteAfter;
        await storage.HistoryPasses.WaitAsync(cancellation);
        try
        {
            await foreach (var (batch, reached) in
                RevisionHistoryPass.ReadAsync(storage, index.Prefix, first, cancellation))
            {
                if (batch.End is not null)
                {
                    End(requests, batch);
                    return;
                }

                if (!Distribute(batch, requests, scopes, reached) || reached >= last)
                {
                    return;
                }
            }
        }
        finally
        {
            storage.HistoryPasses.Release();
        }
    }

    /// <summary>False if the remaining requests are all further ahead.</summary>
    private bool Distribute(
        WatchReply batch, List<CatchUpRequest> requests, ScopeMap<CatchUpRequest[]> scopes, Revision reached)
    {
        foreach (WatchEvent change in batch.Events)
        {
            StoreEvent storeEvent = new StoreEvent(change).DecryptNow(storage.Transformer);
            foreach (CatchUpRequest[] sharing in scopes.ConcernedBy(storeEvent))
            {
                Array.ForEach(sharing, request => request.Add(storeEvent));
            }
        }

        requests.ForEach(request => request.Advance(reached));
        requests.RemoveAll(static request => request.Done.IsCompleted);
        return requests.Exists(request => request.Position <= reached);
    }

    /// <summary>After a compaction, the requests that need only later events try again.</summary>
    private static void End(List<CatchUpRequest> requests, WatchReply batch)
    {
        long compacted = batch.CompactRevision.Value;
        long oldest = requests.Min(static request => request.Position.Value);
        foreach (CatchUpRequest request in requests)
        {
            long position = request.Position.Value;
            request.Complete(
                batch.End != EtcdErrors.Compacted ? StorageErrors.Of(batch.End!.Value)
                : position > oldest && position + 1 >= compacted ? null
                : StatusErrors.Expired($"too old resource version: {position} ({compacted})"));
        }
    }
}
