using Keelson.ApiServer;
using Keelson.Etcd;
using Keelson.EtcdServer;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Local;
using Keelson.Machines.Backups;
using Keelson.Machines.Keys;
using Keelson.Machines.Plans;
using Keelson.Machines.Status;
using Keelson.Machines.Upgrades;
using Keelson.Rpc.Server;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;
using Microsoft.Extensions.Logging;

namespace Keelson.Machines;

/// <summary>Adds status, backups, rotations of keys and upgrades to a running master.</summary>
internal sealed class MasterAdministration(ControlPlaneOptions options, HostContext context) : IMasterAdministration
{
    private readonly MachineService? _service = options.Store.IsInMemory || options.IsReadOnly
        ? null
        : new(options.DataDirectory, options.Name, MachineRole.Master, options.Upgrades, context)
        {
            HasMember = options.ExternalStore is null,
            Settings = options.Settings,
            SharedFlags = options.SharedFlags,
            WantsEncryption = options.EncryptsSecrets || options.EncryptsSecretsByDefault,
        };

    private StoreNode? _member;

    private string Directory => options.DataDirectory;

    /// <inheritdoc cref="ControlPlaneHost.StartAsync"/>
    public static Task<ControlPlaneHost> StartMasterAsync(
        ControlPlaneOptions options, HostContext context, CancellationToken cancellation = default) =>
        ControlPlaneHost.StartAsync(options, context, own => new MasterAdministration(options, own), cancellation);

    public void Prepare() => MasterKeys.PrepareNewCluster(options);

    public async Task<StoreNode?> StartMemberAsync(
        StoreServerOptions member, ILogger logger, CancellationToken cancellation)
    {
        if (_service is not null && options.Address is not null)
        {
            member = member with { RespondAsMachine = _service.RespondToMemberAsync };
        }

        return _member = await EtcdInterfaces.StartNodeAsync(WithBump(member), logger, cancellation);
    }

    public Task WaitForKeysAsync(IKeyValueStore store, CancellationToken cancellation) =>
        options is { RotatesKeys: true, Address: not null, Cluster.EncryptionFile: null }
            ? new MissedKey(store, Directory, context).WaitAsync(cancellation)
            : Task.CompletedTask;

    public ApiServerOptions Complete(ApiServerOptions api)
    {
        _service?.Store = _member;
        api = api with
        {
            RespondAsMachine = _service is null ? null : _service.RespondToClientAsync,
            AreWritesPaused = _service is null ? null : _service.AreWritesPaused,
            RevocationsChanged = _service is null
                ? null
                : machines => RevokedMachine.Save(Directory, machines, context.Warnings.WriteLine),
        };
        if (_member is not { } member)
        {
            return api with
            {
                DescribeStore = StoreReporting.Of(options.ExternalStore!, context.Time),
                ListMasters = () => Task.FromResult<IReadOnlyList<string>>(ListFormerPrograms()),
            };
        }

        return api with
        {
            DescribeStore =
                options.Store.IsInMemory ? null : StoreReporting.OfMaster(Directory, options.Cluster, context.Time),
            ListMasters = async () =>
            [
                .. options.Address is null
                    ? []
                    : await MasterNames.ListAsync(Directory, member.KeyValues!, context.Time),
                .. ListFormerPrograms(),
            ],
        };
    }

    public void Attach(ControlPlaneHost master)
    {
        _service?.Admin = master.Admin;
        _service?.Status.AddTo(master.Server.Meter);
        _service?.Tunnels = master.Server.Tunnels;
    }

    public Task WaitUntilSettledAsync(IKeyValueStore store, CancellationToken stop) =>
        new RolloutStore(store, PlanKind.Upgrade).WaitUntilSettledAsync(context.Time, stop);

    public async Task StartAsync(ControlPlaneHost master, DisposalStack services)
    {
        IKeyValueStore store = master.KeyValues;
        services.Push(new BackgroundWork(stop => Task.WhenAll([.. StartBackups(store, stop)])));
        if (!options.RotatesKeys)
        {
            return;
        }

        var keys = new MasterKeys(options, store, context) { Member = _member };
        services.Push(new BackgroundWork(stop => keys.RunAsync(master.Admin, master.ReloadKeysAsync, stop)));
        await keys.WaitForFirstEncryptionAsync();
        if (_service is not null)
        {
            services.Push(new BackgroundWork(stop => _service.RunAsync(store, stop)));
        }
    }

    /// <summary>A program that the guard may bring back keeps the version from rising, as a master does.</summary>
    private string[] ListFormerPrograms() =>
        options.Upgrades.Exclusion is null && UpgradeFolder.ReadState() is { IsGuarded: true }
            ? ["the program from before the upgrade, until the watch period ends"]
            : [];

    private IEnumerable<Task> StartBackups(IKeyValueStore store, CancellationToken stop)
    {
        var loops = new ServerLoops(context.Time, context.LoggerOf("Master"), stop);
        KeyedFolder.Record(options.KeyedBackups, Directory, context.Warnings.WriteLine);
        if (options.KeyedBackups is { } keyed)
        {
            yield return loops.RunAsync(async end =>
            {
                await WaitUntilSettledAsync(store, end);
                await new PlainBackups(keyed, Directory, options.Name, context).RunAsync(end);
            });
        }

        if (options.Backups is { } schedule)
        {
            yield return loops.RunAsync(new ScheduledBackups(schedule, Directory, options.Name, context).RunAsync);
        }
        else
        {
            File.Delete(HintFile.Backups.PathIn(Directory));
        }

        if (_member?.Backup is { } backup)
        {
            yield return loops.RunAsync(new MasterBackup(backup, Directory, options.SimulatedNodes, context).RunAsync);
        }
        else
        {
            File.Delete(HintFile.ContinuousBackup.PathIn(Directory));
        }
    }

    /// <summary>A forced cluster skips the revisions of lost writes, as a restored one does.</summary>
    private StoreServerOptions WithBump(StoreServerOptions store)
    {
        if (!store.ForceNewCluster)
        {
            return store;
        }

        // The lost masters may have gone on without this one at any time since it became a member.
        DateTimeOffset since = File.GetLastWriteTimeUtc(Path.Combine(store.DataDirectory, "identity"));
        DateTimeOffset now = context.Time.GetUtcNow();
        return store with
        {
            ForcedRevision = RestorePlan.RevisionAt(now),
            ForcedRevisionBump = RestorePlan.BumpAfter(now - since),
        };
    }
}
