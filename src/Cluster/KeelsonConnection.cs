using Keelson.Remote;
using Keelson.Store;
using Microsoft.Extensions.Logging;

namespace Keelson.Cluster;

/// <summary>A store that one line of configuration has chosen: embedded, replicated or remote.</summary>
public sealed class KeelsonConnection : IAsyncDisposable
{
    private readonly IAsyncDisposable _owner;

    private KeelsonConnection(IKeelsonStore store, IAsyncDisposable owner)
    {
        Store = store;
        _owner = owner;
    }

    /// <summary>The store.</summary>
    public IKeelsonStore Store { get; }

    /// <summary>This program's member of a replicated store; null for the other two.</summary>
    public ClusterStore? Cluster => _owner as ClusterStore;

    /// <summary>Opens a store. A replicated one waits for its other replicas.</summary>
    /// <param name="connectionString">
    /// <c>Directory=./data</c>, or <c>Directory=/data;Replicas=3;Address=http://web-{n}.web:2380</c>, or
    /// <c>Endpoints=http://a:2379,http://b:2379</c>.
    /// </param>
    /// <param name="loggerFactory">Null for no logs.</param>
    /// <param name="cancellationToken">Ends the wait for other replicas.</param>
    /// <exception cref="ArgumentException">The text describes no store.</exception>
    public static async Task<KeelsonConnection> OpenAsync(
        string? connectionString, ILoggerFactory? loggerFactory = null, CancellationToken cancellationToken = default)
    {
        var parsed = new ConnectionText(connectionString);
        if (parsed.Remote is { } servers)
        {
            var remote = new RemoteStore(servers with { LoggerFactory = loggerFactory });
            return new KeelsonConnection(remote, remote);
        }

        if (parsed.Cluster is { } replicas)
        {
            ClusterStore member =
                await ClusterStore.StartAsync(replicas with { LoggerFactory = loggerFactory }, cancellationToken);
            return new KeelsonConnection(member.Store, member);
        }

        StoreOptions options =
            ConnectionText.WithDefaultRetention(parsed.Options) with { LoggerFactory = loggerFactory };
        var embedded = KeyValueStore.Open(parsed.Directory, options);
        return new KeelsonConnection(embedded, embedded);
    }

    /// <summary>Closes the store.</summary>
    public ValueTask DisposeAsync() => _owner.DisposeAsync();
}
