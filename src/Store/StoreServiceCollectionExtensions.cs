using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Keelson.Store;

/// <summary>Registers the store in a program that uses dependency injection.</summary>
public static class StoreServiceCollectionExtensions
{
    /// <summary>
    /// Adds a store as a singleton, which is available as <see cref="KeyValueStore"/> and <see cref="IKeelsonStore"/>.
    /// It is opened at its first use, logs to the program's loggers, and is closed with the container.
    /// </summary>
    /// <param name="services">The services to which the store is added.</param>
    /// <param name="directory">The directory, as for <see cref="KeyValueStore.Open(string, StoreOptions)"/>.</param>
    /// <param name="configure">
    /// Changes the options, after the configuration section <c>Keelson</c> did. For example:
    /// <c>options => options with { TransactionOperationsMax = 256 }</c>.
    /// </param>
    public static IServiceCollection AddKeelsonStore(
        this IServiceCollection services, string directory, Func<StoreOptions, StoreOptions>? configure = null) =>
        Add(services, directory, configure, overrides: null);

    internal static IServiceCollection Add(
        IServiceCollection services,
        string directory,
        Func<StoreOptions, StoreOptions>? configure,
        IReadOnlyDictionary<StoreSetting, string>? overrides)
    {
        services.AddSingleton(provider =>
        {
            var section = new StoreSection(provider) { Overrides = overrides };
            StoreOptions options = section.Options with { LoggerFactory = provider.GetService<ILoggerFactory>() };
            var store = KeyValueStore.Open(directory, (configure?.Invoke(options) ?? options).SurvivingFailure());
            section.WarnOfUnused(store);
            return store;
        });
        return services.AddSingleton<IKeelsonStore>(static provider => provider.GetRequiredService<KeyValueStore>());
    }
}
