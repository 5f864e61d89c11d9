using System.Text.Json;
using Keelson.ApiServer.Requests;
using Keelson.Base.Tasks;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Extensions.ResourceMetrics;

/// <summary>
/// Fetches the resource usage of nodes, but only on demand: a cluster without autoscalers spends nothing on it.
/// Requests that come close together share one reading.
/// </summary>
/// <param name="read">A node's page /stats/summary; null if the node has no agent that can be reached.</param>
/// <param name="logger">Logs nodes that do not respond.</param>
internal sealed class NodeScraper(
    Func<Node, CancellationToken, Task<byte[]?>> read, TimeProvider time, ILogger logger) : IDisposable
{
    private const int ConcurrencyMax = 128;

    private static readonly TimeSpan CacheTtl = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// A node reports its rates since the previous fetch. If that is longer ago than this, the node is fetched twice,
    /// <see cref="FirstWindow"/> apart, so that the rates are current.
    /// </summary>
    private static readonly TimeSpan WindowMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan FirstWindow = TimeSpan.FromMilliseconds(1100);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, CachedReading> _byNode = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _slots = new(ConcurrencyMax);
    private long _swept;

    /// <summary>Null if the node does not respond.</summary>
    public Task<NodeSample?> ReadAsync(Node node)
    {
        lock (_lock)
        {
            Sweep();
            CachedReading? last = _byNode.GetValueOrDefault(node.Metadata.Name);
            if (last is not null && (!last.Reading.IsCompleted || time.GetElapsedTime(last.FetchedAt) < CacheTtl))
            {
                return last.Reading;
            }

            TimeSpan? since = last is { Reading.IsCompletedSuccessfully: true, HasAnswered: true }
                ? time.GetElapsedTime(last.FetchedAt)
                : null;
            var entry = new CachedReading { FetchedAt = time.GetTimestamp() };
            _byNode[node.Metadata.Name] = entry;
            return entry.Reading = MeasureAsync(node, entry, since < WindowMax ? since : null);
        }
    }

    public void Dispose() => _slots.Dispose();

    /// <summary>Drops the cached readings that are no longer requested.</summary>
    private void Sweep()
    {
        if (time.GetElapsedTime(_swept) < WindowMax)
        {
            return;
        }

        _swept = time.GetTimestamp();
        foreach ((string name, CachedReading entry) in _byNode)
        {
            if (entry.Reading.IsCompleted && time.GetElapsedTime(entry.FetchedAt) > WindowMax)
            {
                _byNode.Remove(name);
            }
        }
    }

    private async Task<NodeSample?> MeasureAsync(Node node, CachedReading entry, TimeSpan? window)
    {
        // The caller holds the lock, so continue outside it.
        await Task.Yield();
        try
        {
            if (window is null && await FetchAsync(node) is not null)
            {
                await Task.Delay(FirstWindow, time);
                (window, entry.FetchedAt) = (FirstWindow, time.GetTimestamp());
            }

            byte[]? summary = window is null ? null : await FetchAsync(node);
            entry.HasAnswered = summary is not null;
            logger.Recovered(nameof(ApiLogMessages.NodeNotMeasured), node.Metadata.Name);
            return summary is null ? null : NodeSample.Parse(summary, time.GetUtcNow(), window!.Value);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or JsonException
            or OperationCanceledException or InvalidOperationException)
        {
            logger.NodeNotMeasured(node.Metadata.Name, exception.Explain());
            return null;
        }
    }

    private async Task<byte[]?> FetchAsync(Node node)
    {
        await _slots.WaitAsync();
        try
        {
            using var limit = new CancellationTokenSource(ResponseTimeout, time);
            return await read(node, limit.Token);
        }
        finally
        {
            _slots.Release();
        }
    }

    private sealed class CachedReading
    {
        public long FetchedAt { get; set; }

        public bool HasAnswered { get; set; }

        public Task<NodeSample?> Reading { get; set; } = Task.FromResult<NodeSample?>(null);
    }
}
