using Keelson.Client.Caches;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Caches;

/// <summary>Goal: a new leader shares the caches of its process, and never takes a lagging one for synced.</summary>
public sealed class InformerScopeTests
{
    [Test]
    public void Scope_OverALaggingCache_ShowsHandlersOnlyTheNewState() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a", "1");
        await world.StartAsync();
        await world.PassAsync();
        world.Server.Cut(new HttpRequestException());
        await world.PassAsync();
        world.Server.Put("a", "2");

        await using SharedInformers scope = world.Informers.CreateScope();
        var handler = new RecordingHandler();
        scope.For<ConfigMap>().AddHandler(handler);
        Assert.That(scope.For<ConfigMap>().HasSynced, Is.False);
        await world.PassAsync();

        Assert.That(handler.ToString(), Is.EqualTo("+a2"));
        Assert.That(world.Server.Requests, Does.Contain("list  limit 500"));
        Assert.That(scope.For<ConfigMap>().Lister, Is.SameAs(world.Maps.Lister));
    });

    [TestCase(true)]
    [TestCase(false)]
    public void Scope_OverALargeCache_ListsOnlyIfTheWatchFails(bool fails) => InformerWorld.Run(async world =>
    {
        for (int index = 0; index <= ListPages.DefaultSize; index++)
        {
            world.Server.Put($"map-{index}");
        }

        await world.StartAsync();
        await world.PassAsync();
        world.Server.WriteOtherKind();
        await using SharedInformers scope = world.Informers.CreateScope();
        SharedInformer<ConfigMap> maps = scope.For<ConfigMap>();
        Task synced = scope.WaitForSyncAsync(CancellationToken.None);
        await world.PassAsync();
        Assert.That((synced.IsCompleted, maps.HasSynced, maps.ReachedVersion), Is.EqualTo((false, false, 0L)));

        Action next = fails ? () => world.Server.Cut() : world.Server.Bookmark;
        next();
        await synced;
        Assert.That(maps.ReachedVersion, Is.EqualTo(world.Server.Version));
        Assert.That(world.Server.Requests.Contains("list  limit 500"), Is.EqualTo(fails));
    });

    [Test]
    public void Scope_Disposed_EndsOnlyItsOwnHandlers() => InformerWorld.Run(async world =>
    {
        var handler = new RecordingHandler();
        world.Server.Put("a");
        await using (SharedInformers scope = world.Informers.CreateScope())
        {
            scope.For<ConfigMap>().AddHandler(handler);
            scope.Start();
            await scope.WaitForSyncAsync(CancellationToken.None);
        }

        world.Server.Put("b");
        await world.PassAsync();
        Assert.That((handler.ToString(), world.Handler.ToString()), Is.EqualTo(("+a", "+a +b")));
    });
}
