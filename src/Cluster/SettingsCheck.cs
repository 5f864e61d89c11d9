using Keelson.Store;
using Microsoft.Extensions.Hosting;

namespace Keelson.Cluster;

/// <summary>Keeps a host from starting whose configuration has settings for a store that it did not open.</summary>
internal sealed class SettingsCheck(IKeelsonStore store, IServiceProvider services) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        var section = new StoreSection(services);
        StoreSection.RequireInEffect(section.Options, store);
        if (store is IConfiguredStore opened)
        {
            section.WarnOfUnused(opened);
        }

        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
