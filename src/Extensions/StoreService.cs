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
    IServiceProvider services,
    TimeProvider? time = null) : BackgroundService
{
    /// <summary>
    /// A store that has a retention compacts by itself, and the default here must not cut that short.
    /// </summary>
    private bool Compacts => store is not IServerStore
        && (options.Value.HasChosenRetention || store is not IConfiguredStore { Options.HasChosenRetention: true });

    private TimeSpan? Retention => options.Value is { HasChosenRetention: false, Store.HasChosenRetention: true }
        ? options.Value.Store.HistoryRetention
        : options.Value.HistoryRetention;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        StoreSection.RequireInEffect(options.Value.Store, store);
        if (store is IConfiguredStore or IServerStore)
        {
            new StoreSection(services).WarnOfUnused(store as IConfiguredStore, Compacts);
        }

        if (Compacts && store is IConfiguredStore { Options.HasChosenRetention: true } own
            && own.Options.HistoryRetention != Retention)
        {
            logger.TwoRetentions();
        }

        return base.StartAsync(cancellationToken);
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Compacts && Retention is { } retention
            ? new RetentionLoop(store, retention, time ?? TimeProvider.System, logger)
                .RunAsync(stoppingToken)
            : Task.CompletedTask;
}
