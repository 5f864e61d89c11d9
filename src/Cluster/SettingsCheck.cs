using Keelson.Store;
using Microsoft.Extensions.Hosting;

namespace Keelson.Cluster;

/// <summary>Keeps a host from starting whose store does not open, or lacks settings of the configuration.</summary>
internal sealed class SettingsCheck(IKeelsonStore store, IServiceProvider services, KeelsonConnection? opened = null)
    : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        var section = new StoreSection(services);
        if (opened is not null || store is IServerStore)
        {
            StoreSection.RequireInEffect(section.Options, store);
        }

        // A store that the host has opened has given these warnings.
        if (opened is not null)
        {
            section.WarnOfUnused(store as IConfiguredStore);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
