using BenchmarkDotNet.Attributes;
using Keelson.Store;

namespace Keelson.Bench.Micro.Benchmarks;

/// <summary>Calls to an embedded store, over a disk that costs nothing.</summary>
public class EmbeddedBenchmarks
{
    private const int PutsAtOnce = 256;

    private static readonly Bytes Key = "fleet/hms-beagle";
    private static readonly Bytes Value = new(new byte[MicroData.ValueBytes]);

    private readonly Task[] _puts = new Task[PutsAtOnce];
    private KeyValueStore _store = null!;

    [GlobalSetup]
    public async Task OpenAsync()
    {
        _store = KeyValueStore.Open(new DiscardingDisk(), new StoreOptions());
        await _store.PutAsync(Key, Value);
    }

    [GlobalCleanup]
    public async Task CloseAsync() => await _store.DisposeAsync();

    [Benchmark]
    public KeyValue? Get() => _store.Get(Key);

    [Benchmark(OperationsPerInvoke = PutsAtOnce)]
    public Task PutAsync()
    {
        for (int index = 0; index < PutsAtOnce; index++)
        {
            _puts[index] = _store.PutAsync(Key, Value).AsTask();
        }

        return Task.WhenAll(_puts);
    }
}
