using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Store;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Tools.Migration;

/// <summary>Serves a backup to this process alone, so that it can be copied like a running server.</summary>
internal sealed class BackupServer : IAsyncDisposable
{
    private readonly string _directory;
    private readonly StoreNode _node;

    private BackupServer(string directory, StoreNode node)
    {
        _directory = directory;
        _node = node;
    }

    public IKeyValueStore Store => _node.KeyValues!;

    /// <param name="options">How to read the backup.</param>
    /// <param name="cancellationToken">Leaves nothing behind.</param>
    /// <exception cref="IOException">There is no space, or the backup cannot be read.</exception>
    public static async Task<BackupServer> StartAsync(
        string file, RestoreOptions options, CancellationToken cancellationToken)
    {
        string directory = TemporaryFolder.Create("keelson-import-").FullName;
        try
        {
            string data = Path.Combine(directory, "data");
            await KeyValueStore.RestoreAsync(file, data, options, cancellationToken);
            var server = new StoreServerOptions
            {
                DataDirectory = data,
                ListenClientUrls = [EndpointUrl.Unix(Path.Combine(directory, "socket"))],
            };
            return await StoreNode.StartAsync(server, NullLogger.Instance, cancellationToken) is { } node
                ? new BackupServer(directory, node)
                : throw new IOException($"{file} cannot be opened as a store");
        }
        catch
        {
            Directory.Delete(directory, recursive: true);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }
}
