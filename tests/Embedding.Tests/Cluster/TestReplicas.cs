using System.Collections.Concurrent;
using Keelson.Cluster;
using Keelson.Processes;
using Keelson.Store;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Replicas in this process, at addresses of the loopback network that differ in their last digit.</summary>
internal sealed class TestReplicas : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly string _address = $"http://127.0.0.1{{n}}:{LoopbackPort.FindFree()}";
    private readonly int _clientPort = LoopbackPort.FindFree();
    private readonly ConcurrentDictionary<int, ClusterStore> _running = [];

    public StoreOptions Options { get; init; } = new();

    /// <summary>No replica is away for too long until the test advances this clock.</summary>
    public FakeTimeProvider Time { get; } = new();

    public IEnumerable<ClusterStore> Running => _running.Values;

    public ClusterStore this[int ordinal] => _running[ordinal];

    public string DirectoryOf(int ordinal) => Path.Combine(_root, $"{ordinal}");

    public Uri ClientsOf(int ordinal) => new($"http://127.0.0.1{ordinal}:{_clientPort}");

    /// <summary>For a replica that runs in another process.</summary>
    public string ConnectionStringOf(int count, int ordinal) =>
        $"Directory={DirectoryOf(ordinal)};Replicas={count};Ordinal={ordinal};Address={_address};"
        + $"Clients={ClientsOf(ordinal).OriginalString}";

    /// <param name="ordinals">None for all.</param>
    public Task StartAsync(int count, params int[] ordinals) =>
        Task.WhenAll((ordinals is [] ? Enumerable.Range(0, count) : ordinals).Select(async ordinal =>
        {
            var options = new ClusterStoreOptions
            {
                Directory = DirectoryOf(ordinal),
                Replicas = new ClusterReplicas(_address, count) { Ordinal = ordinal, Time = Time },
                Clients = ClientsOf(ordinal),
                Store = Options,
            };
            using var timeout = new CancellationTokenSource(Patience.Limit);
            _running[ordinal] = await ClusterStore.StartAsync(options, timeout.Token);
        }));

    public Task StopAsync(params int[] ordinals) => Task.WhenAll(ordinals.Select(ordinal =>
    {
        _running.Remove(ordinal, out ClusterStore? stopped);
        return stopped!.DisposeAsync().AsTask();
    }));

    public async Task RestartAsync(int count, int ordinal)
    {
        await StopAsync(ordinal);
        await StartAsync(count, ordinal);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync([.. _running.Keys]);
        Directory.Delete(_root, recursive: true);
    }
}
