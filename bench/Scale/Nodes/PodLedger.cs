using System.Diagnostics;
using Keelson.Bench.Scale.Clients;

namespace Keelson.Bench.Scale.Nodes;

/// <summary>
/// The pods that were asked for, and those that run. A start lasts from the request that causes the pod until the
/// server has accepted its Running status. Unlike in Kubernetes' SLO, it includes the controllers' time.
/// </summary>
internal sealed class PodLedger(Latencies starts)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Queue<long>> _requests = [];
    private readonly List<(string App, string Path)> _running = [];

    public Counter Pending { get; } = new();

    public Counter Started { get; } = new();

    /// <summary>The pods that nodes hold, including those that are starting or stopping.</summary>
    public Counter OnNodes { get; } = new();

    public void Expect(string app)
    {
        lock (_lock)
        {
            _requests.TryAdd(app, []);
            _requests[app].Enqueue(Stopwatch.GetTimestamp());
            Pending.Add();
        }
    }

    public void RecordStart(string app, string path)
    {
        lock (_lock)
        {
            // Nobody asked for the replacement of an evicted pod.
            if (_requests[app].TryDequeue(out long requested))
            {
                starts.RecordSince(requested);
                _running.Add((app, path));
                Started.Add();
                Pending.Add(-1);
            }
        }
    }

    /// <summary>Picks a running pod to delete, and expects its replacement.</summary>
    /// <returns>Its path.</returns>
    public string TakeVictim()
    {
        lock (_lock)
        {
            if (_running.Count == 0)
            {
                throw new InvalidOperationException("no pod is left to delete: use less churn or more pods");
            }

            int index = Random.Shared.Next(_running.Count);
            (string app, string path) = _running[index];
            _running[index] = _running[^1];
            _running.RemoveAt(_running.Count - 1);
            Expect(app);
            return path;
        }
    }
}
