using Keelson.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Keelson.Remote;

/// <summary>Registers a remote store in a program that uses dependency injection.</summary>
public static class RemoteServiceExtensions
{
    /// <summary>
    /// Adds a store that servers hold, as <see cref="IKeelsonStore"/> and <see cref="RemoteStore"/>. It logs to the
    /// program's loggers, and is closed with the container.
    /// </summary>
    public static IServiceCollection AddKeelsonRemote(this IServiceCollection services, RemoteStoreOptions options) =>
        services
            .AddSingleton(provider => Open(provider, options))
            .AddSingleton<IKeelsonStore>(static provider => provider.GetRequiredService<RemoteStore>());

    private static RemoteStore Open(IServiceProvider provider, RemoteStoreOptions options)
    {
        var store = new RemoteStore(
            options with { LoggerFactory = options.LoggerFactory ?? provider.GetService<ILoggerFactory>() });
        // The section may be meant for an embedded store beside this one.
        if (provider.GetService<IServiceProviderIsService>()?.IsService(typeof(KeyValueStore)) != true)
        {
            var section = new StoreSection(provider);
            StoreSection.RequireInEffect(section.Options, store);
            section.WarnOfUnused(store: null);
        }

        return store;
    }
}
