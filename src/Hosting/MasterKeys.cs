using Keelson.Base;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Keys;
using Keelson.Hosting.Machines;
using Keelson.Rpc.Server;

namespace Keelson.Hosting;

/// <summary>Follows rotations of keys, and leads the one that turns the encryption of Secrets on.</summary>
internal sealed class MasterKeys(ControlPlaneOptions options, IKeyValueStore store, HostContext context)
{
    /// <summary>Runs until it is cancelled.</summary>
    /// <param name="reload">Makes the running master use its files.</param>
    public Task RunAsync(ApiClient admin, Func<Task> reload, CancellationToken stop)
    {
        var loops = new ServerLoops(context.Time, context.LoggerOf("Master"), stop);
        var follower = new RotationFollower(new(store), options.DataDirectory, options.Name, reload, context.Time);
        return Task.WhenAll(
            loops.RunAsync(follower.RunAsync),
            options.EncryptsSecrets ? loops.RunAsync(end => EncryptAsync(admin, end)) : Task.CompletedTask);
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

    /// <summary>Also finishes what a crash has interrupted.</summary>
    private async Task EncryptAsync(ApiClient admin, CancellationToken stop)
    {
        await Task.Yield();
        (string directory, var plans) = (options.DataDirectory, new RotationStore(store));
        var wait = new RotationWait(context with { Output = TextWriter.Null }, TimeSpan.FromMinutes(1), stop);
        var rotation = new KeyRotation(plans, wait, directory)
        {
            Connect = () => admin,
            ListMasters = () => MasterNames.ListAsync(directory, store, context.Time),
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

                context.LoggerOf("Master").Recovered(nameof(MasterLogMessages.SecretsNotEncrypted));
                return;
            }
            catch (IOException exception)
            {
                context.LoggerOf("Master").SecretsNotEncrypted(exception.Message.Split('\n')[0]);
                await Task.Delay(RetryDelays.WithoutEvent, context.Time, stop);
            }
        }
    }
}
