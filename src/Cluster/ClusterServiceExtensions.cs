using Keelson.Remote;
using Keelson.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Cluster;

/// <summary>Runs a member in a program's host.</summary>
public static class ClusterServiceExtensions
{
    /// <summary>
    /// Adds a store that is replicated between this program and others. The host waits for a majority of them before it
    /// starts anything else, so a program that serves has its data. The store is available as
    /// <see cref="IKeelsonStore"/>, and the member as <see cref="ClusterStore"/>.
    /// </summary>
    public static IServiceCollection AddKeelsonCluster(this IServiceCollection services, ClusterStoreOptions options)
    {
        services.AddSingleton(options);
        services.AddSingleton<ClusterService>();
        services.AddSingleton<IHostedService>(static provider => provider.GetRequiredService<ClusterService>());
        services.AddSingleton(static provider => provider.GetRequiredService<ClusterService>().Member);
        services.AddSingleton<IKeelsonStore>(
            static provider => new HostedMemberStore(provider.GetRequiredService<ClusterService>()));
        if (options.Replicas is not null)
        {
            services.AddHostedService<ReplicaSupervisor>();
        }

        return services;
    }

    /// <summary>
    /// Adds an embedded, a replicated or a remote store as <see cref="IKeelsonStore"/>, whichever the text describes.
    /// </summary>
    /// <param name="services">The services to which the store is added.</param>
    /// <param name="connectionString">As for <see cref="KeelsonConnection.OpenAsync"/>.</param>
    /// <exception cref="ArgumentException">The text describes no store.</exception>
    public static IServiceCollection AddKeelson(this IServiceCollection services, string? connectionString)
    {
        var parsed = new ConnectionText(connectionString);
        if (parsed.Remote is { } remote)
        {
            return services.AddKeelsonRemote(remote).AddHostedService<SettingsCheck>();
        }

        if (parsed.Cluster is { } cluster)
        {
            return services.AddKeelsonCluster(cluster);
        }

        return StoreServiceCollectionExtensions
            .Add(services, parsed.Directory, ConnectionText.WithDefaultRetention, parsed.Settings)
            .AddHostedService<SettingsCheck>();
    }

    /// <summary>Adds a store that the program has opened, and closes after its host has stopped.</summary>
    public static IServiceCollection AddKeelson(this IServiceCollection services, KeelsonConnection connection)
    {
        if (connection.Cluster is { } member)
        {
            services.AddSingleton(member).AddHostedService<ReplicaSupervisor>();
        }

        return services.AddSingleton(connection).AddSingleton(connection.Store).AddHostedService<SettingsCheck>();
    }
}
