using Keelson.Base;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Keys;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Server;

namespace Keelson.Hosting;

/// <summary>Follows rotations of keys, and leads the one that turns the encryption of Secrets on.</summary>
internal sealed class MasterKeys : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ControlPlaneOptions _options;
    private readonly IKeyValueStore _store;
    private readonly HostContext _context;
    private readonly Task _running;

    /// <param name="reload">Makes the running master use its files.</param>
    public MasterKeys(
        ControlPlaneOptions options, IKeyValueStore store, ApiClient admin, Func<Task> reload, HostContext context)
    {
        (_options, _store, _context) = (options, store, context);
        var loops = new ServerLoops(context.Time, context.LoggerOf("Master"), _stop.Token);
        var follower = new RotationFollower(new(store), options.DataDirectory, options.Name, reload, context.Time);
        _running = Task.WhenAll(
            loops.RunAsync(follower.RunAsync),
            options.EncryptsSecrets ? loops.RunAsync(stop => EncryptAsync(admin, stop)) : Task.CompletedTask);
    }

    /// <summary>A new cluster has no other master yet, and must not store a single Secret in plain text.</summary>
    public static void PrepareNewCluster(ControlPlaneOptions options)
    {
        string directory = options.DataDirectory;
        if (options is { EncryptsSecrets: true, HasJoined: false, ExternalStore: null }
            && !OwnFiles.HasStore(directory) && !SecretsKeyFile.Encrypts(directory))
        {
            SecretsKeyFile.Write(directory, [SecretsKeyFile.CreateProvider(), SecretsKeyFile.Plain]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    /// <summary>Also finishes what a crash has interrupted.</summary>
    private async Task EncryptAsync(ApiClient admin, CancellationToken stop)
    {
        await Task.Yield();
        (string directory, var plans) = (_options.DataDirectory, new RotationStore(_store));
        var wait = new RotationWait(_context with { Output = TextWriter.Null }, TimeSpan.FromMinutes(1), stop);
        var rotation = new KeyRotation(plans, wait, directory)
        {
            Connect = () => admin,
            ListMasters = () => MasterNames.ListAsync(directory, _store, _context.Time),
        };
        while (true)
        {
            try
            {
                bool isDone = (await plans.ReadAsync(stop)).Plan?.Kind != RotationKind.SecretsKey
                    && SecretsKeyFile.Encrypts(directory);
                if (!isDone)
                {
                    await rotation.RunAsync(RotationKind.SecretsKey);
                }

                _context.LoggerOf("Master").Recovered(nameof(MasterLogMessages.SecretsNotEncrypted));
                return;
            }
            catch (IOException exception)
            {
                _context.LoggerOf("Master").SecretsNotEncrypted(exception.Message.Split('\n')[0]);
                await Task.Delay(RetryDelays.WithoutEvent, _context.Time, stop);
            }
        }
    }
}
