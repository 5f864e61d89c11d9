using Keelson.Store;
using Keelson.Store.Host.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Keelson.Extensions;

/// <summary>
/// Opens the store when the host starts, so that a program without its data does not begin to serve, and compacts the
/// revisions that are old enough. A server's revisions are not this program's to compact.
/// </summary>
internal sealed class StoreService(
    IKeelsonStore store,
    IOptions<KeelsonStoreOptions> options,
    ILogger<StoreService> logger,
    TimeProvider? time = null) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        options.Value.HistoryRetention is { } retention && store is not IServerStore
            ? new RetentionLoop(store, retention, time ?? TimeProvider.System, new StoreLogger(logger))
                .RunAsync(stoppingToken)
            : Task.CompletedTask;
}
