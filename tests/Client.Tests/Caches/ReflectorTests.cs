using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Client.Tests.Caches;

/// <summary>Goal: a server is asked exactly as client-go's reflector asks.</summary>
public sealed class ReflectorTests
{
    [Test]
    public void Start_ListsWhatTheServersCacheHas_ThenWatchesFromThere() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a");
        await world.StartAsync();
        await world.PassAsync();
        Assert.That(world.Server.Requests, Is.EqualTo(new[] { "list 0 limit 500", "watch 11" }));
    });

    /// <summary>Here it differs: a node must not start pods that a master without news still has.</summary>
    [Test]
    public void Start_ListsTheLatestPods() => InformerWorld.Run(async world =>
    {
        world.Informers.For<Pod>();
        await world.StartAsync();
        Assert.That(
            world.Server.Requests.Where(static request => request.StartsWith("list")),
            Is.EquivalentTo(new[] { "list 0 limit 500", "list  limit 500" }));
    });

    [Test]
    public void OrderlyEnd_WatchesOn_WithoutAList() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        world.Server.Put("a");
        await world.PassAsync();
        world.Server.Cut();
        world.Server.Put("b");
        await world.PassAsync();
        Assert.That(world.Server.Requests, Is.EqualTo(new[] { "list 0 limit 500", "watch 10", "watch 11" }));
        Assert.That(world.Handler.ToString(), Is.EqualTo("+a +b"));
    });

    [Test]
    public void BrokenConnection_WatchesOn() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        await world.PassAsync(2);
        world.Server.Cut(new IOException("connection reset"));
        await world.PassAsync();
        Assert.That(world.Server.Requests, Is.EqualTo(new[] { "list 0 limit 500", "watch 10", "watch 10" }));
    });

    [Test]
    public void Bookmark_IsWhereTheNextWatchBegins() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        world.Server.Bookmark();
        world.Server.Bookmark();
        await world.PassAsync();
        world.Server.Cut();
        await world.PassAsync();
        Assert.That(world.Server.Requests[^1], Is.EqualTo("watch 12"));
        Assert.That(world.Maps.ReachedVersion, Is.EqualTo(12));
    });

    [Test]
    public void ExpiredWatch_ListsFromTheLastVersion_AfterAPause() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a");
        await world.StartAsync();
        await world.PassAsync(2);
        world.Server.Cut();
        world.Server.Put("b");
        world.Server.Put("b");
        world.Server.Compact();
        await world.PassAsync(0.7);
        string[] first = ["list 0 limit 500", "watch 11", "watch 11"];
        Assert.That(world.Server.Requests, Is.EqualTo(first));
        await world.PassAsync(1);
        Assert.That(world.Server.Requests, Is.EqualTo(first.Append("list 11 limit 0").Append("watch 13")));
    });

    [Test]
    public void RefusedVersion_ListsTheNewest_AtOnce() => InformerWorld.Run(async world =>
    {
        world.Server.Fail(ScriptedServer.Refusal(410, "Expired"));
        await world.StartAsync();
        Assert.That(world.Server.Requests, Is.EqualTo(new[] { "list 0 limit 500", "list  limit 500", "watch 10" }));
    });

    [Test]
    public void BusyOrMissingServer_IsAskedToWatchOn_AfterGrowingPauses() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        await world.PassAsync(2);
        world.Server.Fail(
            ScriptedServer.Refusal(429, "TooManyRequests"), new HttpRequestException("refused"),
            new HttpRequestException("refused"));
        world.Server.Cut();
        await world.PassAsync(0.7);
        Assert.That(world.Server.Requests, Has.Count.EqualTo(3));
        await world.PassAsync(12);
        Assert.That(
            world.Server.Requests, Is.EqualTo(new[] { "list 0 limit 500" }.Concat(Enumerable.Repeat("watch 10", 5))));
    });

    [Test]
    public void WatchThatEndsAtOnce_ListsAgain() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        await world.PassAsync();
        world.Server.Cut();
        await world.PassAsync(2);
        Assert.That(
            world.Server.Requests,
            Is.EqualTo(new[] { "list 0 limit 500", "watch 10", "list 10 limit 0", "watch 10" }));
    });

    [Test]
    public void ManyObjects_ComeInPages() => InformerWorld.Run(async world =>
    {
        world.Server.PaginatesAll = true;
        PutMany(world.Server, 1100);
        await world.StartAsync();
        await world.PassAsync();
        Assert.That(world.Maps.Lister.List(), Has.Count.EqualTo(1100));
        Assert.That(world.Server.Requests, Is.EqualTo(new[]
        {
            "list 0 limit 500", "list  after 0499 limit 500", "list  after 0999 limit 500", "watch 1110",
        }));
    });

    [Test]
    public void ExpiredPage_IsReplacedByTheWholeList() => InformerWorld.Run(async world =>
    {
        world.Server.PaginatesAll = true;
        PutMany(world.Server, 600);
        Task start = world.StartAsync();
        await Task.Yield();
        await Task.Yield();
        world.Server.Fail(ScriptedServer.Refusal(410, "Expired"));
        await start;
        Assert.That(world.Maps.Lister.List(), Has.Count.EqualTo(600));
        Assert.That(world.Server.Requests, Is.EqualTo(new[]
        {
            "list 0 limit 500", "list  after 0499 limit 500", "list 0 limit 0", "watch 610",
        }));
    });

    [Test]
    public void Pauses_DoubleUpToAMinute_AndBeginAnewAfterQuietTimes()
    {
        var time = new VirtualTime();
        var backoff = new Backoff(time, "test");
        double[] pauses = [.. Enumerable.Range(0, 9).Select(_ => backoff.Next().TotalSeconds)];
        double[] shortest = [0.8, 1.6, 3.2, 6.4, 12.8, 25.6, 30, 30, 30];
        Assert.That(pauses.Zip(shortest).All(pair => pair.First >= pair.Second && pair.First < 2 * pair.Second));
        time.Pass(TimeSpan.FromSeconds(121));
        Assert.That(backoff.Next().TotalSeconds, Is.InRange(0.8, 1.6));
    }

    private static void PutMany(ScriptedServer server, int count)
    {
        for (int i = 0; i < count; i++)
        {
            server.Put($"{i:0000}");
        }
    }
}
