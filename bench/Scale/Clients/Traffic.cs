using System.Collections.Concurrent;
using Keelson.Objects.CoreV1;

namespace Keelson.Bench.Scale.Clients;

/// <summary>What all clients of a run observe.</summary>
internal sealed class Traffic
{
    /// <summary>Each attempt of a request for one object, failed ones too.</summary>
    public Latencies Calls { get; } = new();

    /// <summary>Whole lists, with all their pages.</summary>
    public Latencies Lists { get; } = new();

    /// <summary>Renewals, with all their attempts.</summary>
    public Latencies Leases { get; } = new();

    public Latencies PodStarts { get; } = new();

    public Counter Events { get; } = new();

    public Counter Relists { get; } = new();

    public Counter Errors { get; } = new();

    public Counter WantedWatches { get; } = new();

    public Counter OpenWatches { get; } = new();

    /// <summary>The nodes that were ever seen in another state than Ready.</summary>
    public ConcurrentDictionary<string, bool> NotReady { get; } = new();

    public string? LastError { get; private set; }

    public void RecordError(string path, string error)
    {
        Errors.Add();
        LastError = $"{path}: {error}";
    }

    /// <returns>Whether the node is ready.</returns>
    public bool Observe(Node node)
    {
        bool isReady = node.Status.Conditions?.Find(static condition => condition.Type == "Ready")?.Status == "True";
        if (!isReady)
        {
            NotReady[node.Metadata.Name] = true;
        }

        return isReady;
    }
}
