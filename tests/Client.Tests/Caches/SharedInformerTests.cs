using Keelson.Base;
using Keelson.Client.Tests.World;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Client.Tests.Caches;

/// <summary>Goal: readers and handlers may rely on what client-go promises them.</summary>
public sealed class SharedInformerTests
{
    [Test]
    public void Handler_IsToldOfEveryObject_ThenOfChanges() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a", "1");
        world.Server.Put("b", "1");
        await world.StartAsync();
        Assert.That(world.Handler.ToString(), Is.EqualTo("+a1 +b1"));
        await world.PassAsync();
        world.Server.Put("a", "2");
        await world.PassAsync();
        world.Server.Delete("b");
        await world.PassAsync();
        Assert.That(world.Handler.ToString(), Is.EqualTo("+a1 +b1 a1>a2 -b1"));
    });

    [Test]
    public void Relist_TellsWhatWasMissed_AndNothingElse() => InformerWorld.Run(async world =>
    {
        Array.ForEach(["same", "changed", "vanished"], name => world.Server.Put(name, "1"));
        await world.StartAsync();
        await world.PassAsync(2);
        world.Handler.Notes.Clear();
        world.Server.Cut();
        world.Server.Delete("vanished");
        world.Server.Put("changed", "2");
        world.Server.Put("new", "1");
        world.Server.Put("brief", "1");
        world.Server.Delete("brief");
        world.Server.Compact();
        await world.PassAsync(2);
        Assert.That(world.Handler.ToString(), Is.EqualTo("changed1>changed2 +new1 -vanished1"));
        Assert.That(world.Maps.ReachedVersion, Is.EqualTo(world.Server.Version));
    });

    [Test]
    public void LateHandler_IsToldThatObjectsWereAdded() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a", "1");
        await world.StartAsync();
        await world.PassAsync();
        var late = new RecordingHandler();
        world.Maps.AddHandler(late);
        Assert.That(late.Notes, Is.Empty, "the caller may hold locks");
        world.Server.Put("a", "2");
        await world.Informers.WaitForSyncAsync(CancellationToken.None);
        await world.PassAsync();
        Assert.That(late.ToString(), Is.EqualTo("+a1 a1>a2").Or.EqualTo("+a2"));
    });

    [Test]
    public void BusyHandler_IsToldTheLastState_AndOfEveryDeletion() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a", "0");
        await world.StartAsync();
        await world.PassAsync();
        for (int i = 1; i <= 1000; i++)
        {
            world.Server.Put("a", $"{i}");
        }

        world.Server.Put("brief", "1");
        world.Server.Delete("brief");
        await world.PassAsync();
        Assert.That(world.Handler.ToString(), Is.EqualTo("+a0 a0>a1000 +brief1 -brief1"));
    });

    [Test]
    public void FailingHandler_HearsWhatComesNext_AsOthersDo() => InformerWorld.Run(async world =>
    {
        var failing = new RecordingHandler
        {
            OnCall = static text => throw new InvalidOperationException(text),
        };
        world.Maps.AddHandler(failing);
        world.Server.Put("a", "1");
        await world.StartAsync();
        await world.PassAsync();
        world.Server.Put("b", "1");
        await world.PassAsync();
        Assert.That(failing.ToString(), Is.EqualTo("+a1 +b1"));
        Assert.That(world.Handler.ToString(), Is.EqualTo("+a1 +b1"));
    });

    [Test]
    public void Cache_IsUpToDate_BeforeAHandlerHears() => InformerWorld.Run(async world =>
    {
        List<int> found = [];
        world.Maps.AddHandler(new RecordingHandler { OnCall = _ => found.Add(world.Maps.Lister.List().Count) });
        await world.StartAsync();
        await world.PassAsync();
        world.Server.Put("a");
        await world.PassAsync();
        world.Server.Delete("a");
        await world.PassAsync();
        Assert.That(found, Is.EqualTo(new[] { 1, 0 }));
    });

    [Test]
    public void Lister_FindsByNameNamespaceAndIndex() => InformerWorld.Run(async world =>
    {
        world.Maps.AddIndex("value", ValuesOf);
        Array.ForEach(["a", "b"], name => world.Server.Put(name, "1"));
        await world.StartAsync();
        await world.PassAsync();
        IReadOnlyList<ConfigMap> before = world.Maps.Lister.ByIndex("value", "1");
        world.Server.Put("b", "2");
        await world.PassAsync();
        world.Maps.AddIndex("late", static map => [map.Metadata.Name]);
        Assert.Multiple(() =>
        {
            Assert.That(world.Maps.Lister.Find("default", "a")?.Metadata.Name, Is.EqualTo("a"));
            Assert.That(world.Maps.Lister.Find("other", "a"), Is.Null);
            Assert.That(world.Maps.Lister.List("default"), Has.Count.EqualTo(2));
            Assert.That(world.Maps.Lister.List("other"), Is.Empty);
            Assert.That(before, Has.Count.EqualTo(2), "a list does not change under its reader");
            Assert.That(NamesOf(world, "value", "1"), Is.EqualTo(new[] { "a" }));
            Assert.That(NamesOf(world, "value", "2"), Is.EqualTo(new[] { "b" }));
            Assert.That(NamesOf(world, "late", "b"), Is.EqualTo(new[] { "b" }));
            Assert.That(() => world.Maps.Lister.ByIndex("none", "b"), Throws.ArgumentException);
        });
    });

    [Test]
    public void IndexName_MeansOneFunction() => InformerWorld.Run(world =>
    {
        world.Maps.AddIndex("value", ValuesOf);
        world.Maps.AddIndex("value", ValuesOf);
        Assert.That(() => world.Maps.AddIndex("value", static _ => []), Throws.ArgumentException);
        return Task.CompletedTask;
    });

    [Test]
    public void WaitForVersion_EndsWhenTheCacheHasTheWrite() => InformerWorld.Run(async world =>
    {
        await world.StartAsync();
        await world.PassAsync();
        ConfigMap written = world.Server.Put("a", "1");
        Assert.That(world.Maps.Lister.Find("default", "a"), Is.Null);
        await world.Maps.WaitForVersionAsync(long.Parse(written.Metadata.ResourceVersion), CancellationToken.None);
        Assert.That(world.Maps.Lister.Find("default", "a"), Is.Not.Null);
        using var stop = new CancellationTokenSource();
        Task never = world.Maps.WaitForVersionAsync(1000, stop.Token);
        await world.PassAsync();
        Assert.That(never.IsCompleted, Is.False);
        stop.Cancel();
        Assert.That(await VirtualThread.CatchAsync(never), Is.InstanceOf<OperationCanceledException>());
    });

    [Test]
    public void OneSelection_HasOneInformer() => InformerWorld.Run(world =>
    {
        var labelled = new ListOptions { LabelSelector = "app=web" };
        Assert.Multiple(() =>
        {
            Assert.That(world.Informers.For<ConfigMap>(), Is.SameAs(world.Maps));
            Assert.That(world.Informers.For<ConfigMap>("", labelled), Is.Not.SameAs(world.Maps));
            Assert.That(
                world.Informers.For<ConfigMap>("", labelled.Clone()),
                Is.SameAs(world.Informers.For<ConfigMap>("", labelled)));
        });
        return Task.CompletedTask;
    });

    [Test]
    public void ChangedObject_IsNoticed_WithItsHandler() => InformerWorld.Run(async world =>
    {
        world.Maps.AddHandler(new ChangingHandler());
        world.Server.Put("a", "1");
        await world.StartAsync();
        Assert.That(() => world.Maps.Lister.List(), Throws.InstanceOf<InvariantException>().With.Message.EndsWith(
            "ChangingHandler changed ConfigMap default/a, which others read, too: clone it first"));
    });

    [Test]
    public void ChangedObject_IsNoticed_WhenItIsReplaced() => InformerWorld.Run(async world =>
    {
        world.Server.Put("a", "1");
        await world.StartAsync();
        await world.PassAsync();
        world.Maps.Lister.Find("default", "a")!.Metadata.Labels = new Dictionary<string, string> { ["a"] = "b" };
        world.Server.Put("a", "2");
        await world.PassAsync();
        Assert.That(() => world.Maps.Lister.List(), Throws.InstanceOf<InvariantException>());
    });

    private static IEnumerable<string> ValuesOf(ConfigMap map) => [map.Data!["value"]];

    private static IEnumerable<string> NamesOf(InformerWorld world, string index, string value) =>
        world.Maps.Lister.ByIndex(index, value).Select(static map => map.Metadata.Name);
}
