using Keelson.Store;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>Starts the member before the host's other services, and stops it after them.</summary>
internal sealed class ClusterService(ClusterStoreOptions options, ILoggerFactory loggers, IServiceProvider services)
    : IHostedLifecycleService, IAsyncDisposable
{
    private ClusterStore? _member;

    /// <exception cref="InvalidOperationException">The host has not started.</exception>
    public ClusterStore Member =>
        _member ?? throw new InvalidOperationException(
            "expected a host that has started; the store is not open yet. A service may take an IKeelsonStore in its "
            + "constructor, and a ClusterStore when it runs");

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        var section = new StoreSection(services) { Overrides = options.Settings };
        ClusterStoreOptions complete = options with
        {
            Store = options.Settings is null ? section.Complete(options.Store) : section.Options,
            LoggerFactory = options.LoggerFactory ?? options.Store.LoggerFactory ?? loggers,
        };
        _member = await ClusterStore.StartAsync(complete, cancellationToken);
        section.WarnOfUnused((IConfiguredStore)_member.Store);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    /// <summary>A host is not stopped, only disposed, when one of its other services does not start.</summary>
    public ValueTask DisposeAsync() => _member?.DisposeAsync() ?? default;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
