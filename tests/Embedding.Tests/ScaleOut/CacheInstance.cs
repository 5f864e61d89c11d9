using Keelson.Caching;
using Keelson.Store;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.Embedding.Tests.ScaleOut;

/// <summary>One instance of a program with a cache. Its clock stands still, so nothing times out by itself.</summary>
internal sealed class CacheInstance : IDisposable
{
    private static readonly HybridCacheEntryOptions MemoryOnly = new()
    {
        Flags = HybridCacheEntryFlags.DisableDistributedCache | HybridCacheEntryFlags.DisableUnderlyingData,
    };

    private readonly ServiceProvider _services;
    private readonly RecordingLoggers _loggers = new();

    public CacheInstance(IKeelsonStore store, Action<IServiceCollection>? configure = null)
    {
        Link = new UnreliableStore(store);
        IServiceCollection services = new ServiceCollection()
            .AddSingleton<IKeelsonStore>(Link).AddSingleton<TimeProvider>(Time)
            .AddLogging(logging => logging.AddProvider(_loggers));
        services.AddKeelsonHybridCache();
        configure?.Invoke(services);
        _services = services.BuildServiceProvider();
    }

    public UnreliableStore Link { get; }

    public FakeTimeProvider Time { get; } = new();

    public HybridCache Cache => _services.GetRequiredService<HybridCache>();

    public string Log => string.Join('\n', _loggers.Lines);

    /// <param name="made">What the factory returns.</param>
    public Task<string> GetAsync(string key, string made, params string[] tags) =>
        Cache.GetOrCreateAsync(key, _ => new ValueTask<string>(made), tags: tags).AsTask().WaitAsync(Patience.Limit);

    /// <summary>What the instance would serve from its memory.</summary>
    public string? Peek(string key) =>
        Cache.GetOrCreateAsync<string?>(key, static _ => default, MemoryOnly).AsTask().GetAwaiter().GetResult();

    /// <summary>Begins a call whose factory runs until it is given its value.</summary>
    public async Task<(Task<string> Call, TaskCompletionSource<string> Value)> BeginAsync(
        string key, params string[] tags)
    {
        TaskCompletionSource entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource<string> value = new(TaskCreationOptions.RunContinuationsAsynchronously);
        ValueTask<string> call = Cache.GetOrCreateAsync(
            key,
            async _ =>
            {
                entered.SetResult();
                return await value.Task;
            },
            tags: tags);
        await entered.Task.WaitAsync(Patience.Limit);
        return (call.AsTask().WaitAsync(Patience.Limit), value);
    }

    /// <summary>Lets time pass in steps that are too small to make a call time out while the machine is busy.</summary>
    public async Task PassTimeUntilAsync(Func<bool> condition)
    {
        using var timeout = new CancellationTokenSource(Patience.Limit);
        while (!condition())
        {
            Time.Advance(TimeSpan.FromMilliseconds(50));
            await Task.Delay(2, timeout.Token);
        }
    }

    public void Dispose() => _services.Dispose();
}
