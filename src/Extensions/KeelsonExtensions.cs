using Keelson.Store;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Keelson.Extensions;

/// <summary>Plugs a store into what .NET programs have already. Each part takes the container's store.</summary>
public static class KeelsonExtensions
{
    /// <summary>
    /// Adds a store as a singleton, which is available as <see cref="KeyValueStore"/> and <see cref="IKeelsonStore"/>.
    /// A host opens it when it starts, and compacts its revision history; without a host it is opened at its first use.
    /// </summary>
    /// <param name="services">The services to which the store is added.</param>
    /// <param name="configure">Changes the options, after the configuration section <c>Keelson</c> did.</param>
    public static IServiceCollection AddKeelsonStore(
        this IServiceCollection services, Action<KeelsonStoreOptions>? configure = null)
    {
        services.AddOptions<KeelsonStoreOptions>()
            .Configure<IServiceProvider>(Bind)
            .Configure(configure ?? (static _ => { }))
            .Validate(
                static options => options.InMemory || !string.IsNullOrWhiteSpace(options.Directory),
                $"{nameof(KeelsonStoreOptions.Directory)}: expected a path such as ./data, found nothing")
            .Validate(
                static options => options.HistoryRetention is not { Ticks: <= 0 },
                $"{nameof(KeelsonStoreOptions.HistoryRetention)}: expected a positive duration, or nothing to keep "
                + "all revisions");
        services.TryAddSingleton(Open);
        if (FindOpened(services) is { } opened)
        {
            services.TryAddSingleton(opened);
        }

        services.TryAddSingleton<IKeelsonStore>(static provider => provider.GetRequiredService<KeyValueStore>());
        return services.AddHostedService<StoreService>();
    }

    /// <summary>
    /// Adds an <see cref="IDistributedCache"/> whose entries outlive the program. Expired entries are deleted by the
    /// store itself. While the store is short of space, setting an entry removes it and throws a
    /// <see cref="StoreException"/> with <see cref="StoreError.NoSpace"/>.
    /// </summary>
    /// <param name="services">The services, with a store.</param>
    /// <param name="prefix">What the keys of the entries begin with.</param>
    public static IServiceCollection AddDistributedKeelsonCache(
        this IServiceCollection services, string prefix = "cache/") =>
        services.AddSingleton<IDistributedCache>(provider => new StoreCache(
            provider.GetRequiredService<IKeelsonStore>(),
            prefix,
            TimeOf(provider),
            provider.GetService<ILoggerFactory>()?.CreateLogger("Keelson.Extensions") ?? NullLogger.Instance));

    /// <summary>
    /// Adds a health check that goes through the store's log without changing anything. A store that is full is
    /// degraded: it reads and deletes. One that has stopped, or does not respond in time, is unhealthy.
    /// </summary>
    /// <param name="builder">The health checks; the container must have a store.</param>
    /// <param name="name">The name of the check.</param>
    /// <param name="tags">For selecting checks.</param>
    /// <param name="timeout">The time after which the check fails without a response; null for ten seconds.</param>
    public static IHealthChecksBuilder AddKeelsonStoreCheck(
        this IHealthChecksBuilder builder,
        string name = "keelson",
        IEnumerable<string>? tags = null,
        TimeSpan? timeout = null) =>
        builder.Add(new HealthCheckRegistration(
            name,
            static provider => new StoreHealthCheck(provider.GetRequiredService<IKeelsonStore>()),
            HealthStatus.Unhealthy,
            tags,
            timeout ?? TimeSpan.FromSeconds(10)));

    /// <summary>
    /// Adds the keys below a prefix as configuration, and follows their changes. A slash in a key separates sections:
    /// <c>config/Logging/LogLevel/Default</c> is <c>Logging:LogLevel:Default</c>.
    /// </summary>
    /// <param name="builder">The configuration.</param>
    /// <param name="store">A store that stays open as long as the configuration is used.</param>
    /// <param name="prefix">What the keys of the settings begin with.</param>
    public static IConfigurationBuilder AddKeelsonSettings(
        this IConfigurationBuilder builder, IKeelsonStore store, string prefix = "config/") =>
        builder.Add(new StoreConfigurationSource(store, prefix));

    /// <summary>
    /// Keeps the keys of data protection in the store, so that cookies and tokens stay valid when the program starts
    /// again, and in all its instances that share the store. Instances in different folders can read each other's data
    /// only with the same <see cref="DataProtectionBuilderExtensions.SetApplicationName"/>. The keys are as safe as the
    /// store's directory, unless the builder also encrypts them.
    /// </summary>
    /// <param name="builder">Data protection; the container must have a store.</param>
    /// <param name="prefix">What the names of the keys begin with.</param>
    public static IDataProtectionBuilder PersistKeysToKeelsonStore(
        this IDataProtectionBuilder builder, string prefix = "data-protection/")
    {
        builder.Services.AddOptions<KeyManagementOptions>().Configure<IKeelsonStore>(
            (options, store) => options.XmlRepository = new StoreXmlRepository(store, prefix));
        return builder;
    }

    /// <summary>
    /// The store instance that the program has registered itself. A container disposes of what a factory returns, and
    /// it does not own this one.
    /// </summary>
    private static IKeelsonStore? FindOpened(IServiceCollection services) =>
        services.LastOrDefault(static each => each.ServiceType == typeof(KeyValueStore) && !each.IsKeyedService)
            ?.ImplementationInstance as IKeelsonStore;

    private static void Bind(KeelsonStoreOptions options, IServiceProvider provider)
    {
        var section = new StoreSection(provider);
        section.Read(StoreSection.DirectoryName, text => options.Directory = StoreSetting.PathOf(text));
        section.Read(StoreSection.InMemoryName, text => options.InMemory = bool.Parse(text));
        // The host applies this retention, also to a store that the program has opened.
        section.Read(nameof(options.HistoryRetention), text =>
        {
            options.HistoryRetention = StoreSetting.TimeOrNull(text);
            options.HasChosenRetention = false;
        });
        section.Remove(nameof(options.HistoryRetention));
        options.Store = section.Apply(options.Store);
    }

    private static KeyValueStore Open(IServiceProvider provider)
    {
        KeelsonStoreOptions options = provider.GetRequiredService<IOptions<KeelsonStoreOptions>>().Value;
        StoreOptions inner = options.Store.LoggerFactory is null
            ? options.Store with { LoggerFactory = provider.GetService<ILoggerFactory>() }
            : options.Store;
        if (!options.InMemory)
        {
            return KeyValueStore.Open(options.Directory, inner.SurvivingFailure());
        }

        // Tests put a store in memory under their program's section. The host warns of the setting that it lacks.
        if (inner.LocalAccess != LocalAccessMode.None
            && new StoreSection(provider).Options.LocalAccess != LocalAccessMode.None)
        {
            inner = inner with { LocalAccess = LocalAccessMode.None };
        }

        return KeyValueStore.OpenInMemory(inner);
    }

    private static TimeProvider TimeOf(IServiceProvider provider) =>
        provider.GetService<TimeProvider>() ?? TimeProvider.System;
}
