using System.Text.Json.Nodes;
using static Keelson.Compatibility.Storage.ConfigMaps;

namespace Keelson.Compatibility.Storage;

/// <summary>
/// Guarantees of watches, over every type of store; both with events in memory and with a server that keeps none and
/// reads the store's history.
/// </summary>
[TestFixture(StoreUnderTest.Embedded, 1 << 20)]
[TestFixture(StoreUnderTest.Embedded, 0)]
[TestFixture(StoreUnderTest.Etcd, 1 << 20)]
[TestFixture(StoreUnderTest.Etcd, 0)]
[Category("System")]
internal sealed class WatchContractTests(string store, int eventWindowBytes) : StorageFixture(store, eventWindowBytes)
{
    private const string InitialEvents =
        "sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";

    [Test]
    public async Task Watch_GoneOnWithAfterEveryEvent_HasTheSameRest()
    {
        long start = await Maps.ReadVersionAsync();
        await ChangeAsync("+a", "+b", "a blue", "-b", "a green", "+b", "-a");
        IReadOnlyList<WatchedEvent> all = await WatchAsync($"resourceVersion={start}", 7);
        Assert.That(
            all.Select(happened => $"{happened.Type} {happened.Name}"),
            Is.EqualTo([
                "ADDED a", "ADDED b", "MODIFIED a", "DELETED b", "MODIFIED a", "ADDED b", "DELETED a",
            ]));
        Assert.That(all.Select(happened => happened.Version), Is.Ordered.Ascending.And.Unique);
        for (int seen = 1; seen < all.Count; seen++)
        {
            Assert.That(
                await WatchAsync($"resourceVersion={all[seen - 1].Version}", all.Count - seen),
                Is.EqualTo(all.Skip(seen)));
        }
    }

    [Test]
    public async Task Watch_BesideWrites_HasThemAsTheyCome()
    {
        using EventStream stream = await Maps.WatchAsync($"resourceVersion={await Maps.ReadVersionAsync()}");
        for (int round = 0; round < 20; round++)
        {
            JsonNode added = await Maps.AddAsync($"m{round}");
            Assert.That(
                await stream.TakeAsync(1), Is.EqualTo([new WatchedEvent("ADDED", $"m{round}", VersionOf(added))]));
        }
    }

    [Test]
    public async Task Watch_WithASelector_ShowsObjectsThatComeAndGo()
    {
        long start = await Maps.ReadVersionAsync();
        await ChangeAsync("+a", "+b blue", "b red", "a blue", "b blue", "-b", "-a");
        IReadOnlyList<WatchedEvent> all = await WatchAsync($"resourceVersion={start}", 7);
        Assert.That(
            await WatchAsync($"resourceVersion={start}&labelSelector=color%3Dblue", 6),
            Is.EqualTo([
                all[1],
                all[2] with { Type = "DELETED" },
                all[3] with { Type = "ADDED" },
                all[4] with { Type = "ADDED" },
                all[5],
                all[6],
            ]));
        Assert.That(
            await WatchAsync($"resourceVersion={start}&fieldSelector=metadata.name%3Da", 3),
            Is.EqualTo([all[0], all[3], all[6]]));
    }

    [Test]
    public async Task Watch_WithInitialEvents_MarksTheirEnd()
    {
        await ChangeAsync("+a", "+b", "a blue");
        long now = await Maps.ReadVersionAsync();
        using EventStream stream = await Maps.WatchAsync(InitialEvents);
        IReadOnlyList<WatchedEvent> existing = await stream.TakeAsync(2);
        Assert.That(
            existing.Select(happened => $"{happened.Type} {happened.Name}"), Is.EqualTo(["ADDED a", "ADDED b"]));
        JsonNode bookmark = (await stream.NextAsync())!;
        Assert.That((string?)bookmark["type"], Is.EqualTo("BOOKMARK"));
        Assert.That(VersionOf(bookmark["object"]!), Is.GreaterThanOrEqualTo(now));
        Assert.That(
            (string?)bookmark["object"]!["metadata"]!["annotations"]!["k8s.io/initial-events-end"], Is.EqualTo("true"));
        await Maps.AddAsync("c");
        Assert.That((await stream.TakeAsync(1))[0].Name, Is.EqualTo("c"));
    }

    [Test]
    public async Task Watch_WhoseTimeIsOver_EndsWithABookmark()
    {
        await Maps.AddAsync("a");
        long now = await Maps.ReadVersionAsync();
        using EventStream stream =
            await Maps.WatchAsync($"resourceVersion={now}&allowWatchBookmarks=true&timeoutSeconds=3");
        IReadOnlyList<WatchedEvent> all = await stream.TakeAsync(100);
        Assert.That(all.Select(happened => happened.Type), Is.EqualTo(["BOOKMARK"]));
        Assert.That(all[0].Version, Is.GreaterThanOrEqualTo(now));
    }

    [Test]
    public async Task Watch_FromWhatTheStoreForgot_SaysSo()
    {
        JsonNode first = await Maps.AddAsync("a");
        await ChangeAsync("a blue", "a green", "a red");
        await CompactAsync();
        await ChangeAsync("a blue");
        using EventStream stream = await Maps.WatchAsync($"resourceVersion={VersionOf(first)}");
        JsonNode response = (await stream.NextAsync())!;
        if (eventWindowBytes > 0)
        {
            // The event is still in memory.
            Assert.That((string?)response["type"], Is.EqualTo("MODIFIED"));
            return;
        }

        Assert.That((string?)response["type"], Is.EqualTo("ERROR"));
        Assert.That((int?)response["object"]!["code"], Is.EqualTo(410));
        Assert.That((string?)response["object"]!["reason"], Is.EqualTo("Expired"));
        Assert.That((string?)response["object"]!["message"], Does.StartWith("too old resource version: "));
        Assert.That(await stream.NextAsync(), Is.Null);
    }

    /// <summary>"+a blue" creates, "a blue" relabels, "-a" deletes.</summary>
    private async Task ChangeAsync(params string[] changes)
    {
        foreach (string change in changes)
        {
            string[] parts = change.TrimStart('+', '-').Split(' ');
            string color = parts.Length > 1 ? parts[1] : "red";
            await (change[0] switch
            {
                '+' => Maps.AddAsync(parts[0], color),
                '-' => Maps.DeleteAsync(parts[0]),
                _ => Maps.SetColorAsync(parts[0], color),
            });
        }
    }

    private async Task<IReadOnlyList<WatchedEvent>> WatchAsync(string query, int count)
    {
        using EventStream stream = await Maps.WatchAsync(query);
        Assert.That(stream.Code, Is.EqualTo(200));
        return await stream.TakeAsync(count);
    }
}
