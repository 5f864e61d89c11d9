using Keelson.EtcdServer;
using Keelson.Hosting;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Machines.Keys;
using Keelson.Rpc.Server;
using Keelson.StoreServer;
using Keelson.StoreServer.Options;

namespace Keelson.Machines;

/// <summary>A running arbiter: a store member that follows rotations of the CAs.</summary>
internal sealed class ArbiterHost : IAsyncDisposable
{
    private readonly DisposalStack _resources = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _following = Task.CompletedTask;

    public StoreNode Store { get; private set; } = null!;

    /// <summary>Returns when the member works in its cluster, or knows that it was removed.</summary>
    /// <exception cref="StoreStartException">The member did not start.</exception>
    public static async Task<ArbiterHost> StartAsync(
        ArbiterOptions options, HostContext context, CancellationToken cancellation)
    {
        var host = new ArbiterHost();
        try
        {
            await host.StartInOrderAsync(options, context, cancellation);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    public async Task StopAsync(string reason)
    {
        await _stop.CancelAsync();
        await Store.StopAsync(reason);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following;
        await _resources.DisposeAsync();
        _stop.Dispose();
    }

    private async Task StartInOrderAsync(ArbiterOptions options, HostContext context, CancellationToken cancellation)
    {
        string directory = options.DataDirectory;
        var life = MachineLife.In(directory);
        _resources.Push(life.Hold());
        _resources.Push(AddressMonitor.Start(options.AddressTracking, context));
        _resources.Push(SpareSpace.Keep(directory, context.Time));

        // `keelson status` reads these, which may be from the machine's earlier role.
        new Troubles(directory, context.Warnings.WriteLine).ClearAll();
        life.Change(record => record with
        {
            LastFlags = [$"{FlagNames.PeerPort}={options.Listen.Port}"],
            Membership = record.Membership! with { Name = options.Store.Name },
        });

        var service = new MachineService(directory, options.Store.Name, MachineRole.Arbiter, options.Upgrades, context)
        {
            HasMember = true,
            Settings = options.Settings,
        };

        // The masters keep the quota. With a smaller one, this member would compact the history that they still want.
        StoreServerOptions member = options.Store with
        {
            IsArbiter = true,
            RefusesClientWrites = true,
            QuotaBackendBytes = -1,
            RespondAsMachine = service.RespondToMemberAsync,
        };
        member = MasterStore.WithPeers(
            MasterStore.OnSocket(member, directory, options.Upgrades), directory, options.Listen, options.Address);
        StoreNode? store = _resources.Push(
            await EtcdInterfaces.StartNodeAsync(member, context.LoggerOf("StoreServer"), cancellation));
        cancellation.ThrowIfCancellationRequested();
        Store = store ?? throw new StoreStartException("the store's log above has the reason");
        if (store.KeyValues is { } values)
        {
            service.Store = store;
            life.TryChange(record => record with { LastName = member.Name }, context.Warnings.WriteLine);

            // The member reads its certificates at each handshake, so a new one only has to be recorded.
            Task RecordAsync() => service.SynchronizeArbitersAsync(_stop.Token);
            var follower = new RotationFollower(new(values), directory, member.Name, RecordAsync, context.Time)
            {
                IsArbiter = true,
                HasMember = true,
            };
            var loops = new ServerLoops(context.Time, context.LoggerOf("Arbiter"), _stop.Token);
            _following = Task.WhenAll(
                service.RunAsync(values, _stop.Token),
                loops.RunAsync(follower.RunAsync),
                loops.RunAsync(new StaleSecrets(directory, store, context.Time).RunAsync));
        }
    }
}
