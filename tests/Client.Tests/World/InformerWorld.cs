using Keelson.Client.Caches;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Client.Tests.World;

/// <summary>An informer over a scripted server, in virtual time.</summary>
internal sealed class InformerWorld
{
    private InformerWorld(VirtualTime time)
    {
        Time = time;
        Informers = new SharedInformers(new ApiClient(Server), time, NullLogger.Instance) { DetectsChanges = true };
        Maps = Informers.For<ConfigMap>();
        Maps.AddHandler(Handler);
    }

    public VirtualTime Time { get; }

    public ScriptedServer Server { get; } = new();

    public SharedInformers Informers { get; }

    public SharedInformer<ConfigMap> Maps { get; }

    public RecordingHandler Handler { get; } = new();

    public static void Run(Func<InformerWorld, Task> test) => VirtualThread.Run(async time =>
    {
        var world = new InformerWorld(time);
        await test(world);
        await world.Informers.DisposeAsync();
        Assert.That(world.Handler.Errors, Is.Empty);
    });

    public async Task StartAsync()
    {
        Informers.Start();
        await Informers.WaitForSyncAsync(CancellationToken.None);
    }

    /// <summary>Lets everything happen that happens within a time, by default before any pause ends.</summary>
    public Task PassAsync(double seconds = 0.01) =>
        Task.Delay(TimeSpan.FromSeconds(seconds), Time, CancellationToken.None);
}
