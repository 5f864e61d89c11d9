using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.WatchCache;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.WatchCache;

/// <summary>
/// Goal: watches and lists by node, name and namespace get exactly their share, whether from the log, the history or
/// the index. Method: random changes of pods, compared with a model.
/// </summary>
[Category("Long")]
public sealed class ScopedWatchTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(60);

    private static readonly Query[] Queries =
    [
        new("pods?", static _ => true),
        new("namespaces/s0/pods?", static pod => pod.Namespace == "s0"),
        new("namespaces/s1/pods?fieldSelector=metadata.name=p1&", static pod => pod is ("s1", "p1", _)),
        new("namespaces/s1/pods?fieldSelector=spec.nodeName=n1&", static pod => pod is ("s1", _, "n1")),
        new("pods?fieldSelector=metadata.name=p10&", static pod => pod.Name == "p10"),
        new("pods?fieldSelector=spec.nodeName=&", static pod => pod.Node.Length == 0),
        new("pods?fieldSelector=spec.nodeName=n1&", static pod => pod.Node == "n1"),
        new("pods?fieldSelector=spec.nodeName!=n1&", static pod => pod.Node != "n1"),
    ];

    [Test]
    public async Task Watches_LiveOrResumed_GetExactlyTheirEvents([Values(0, 30_000, 1 << 24)] int windowBytes)
    {
        await using TestApiServer server =
            await TestApiServer.StartAsync(options => options with { EventWindowBytes = windowBytes });
        var pods = new RandomPods(server.Store, seed: windowBytes);
        List<(Query Query, long After, bool IsProtobuf, Stream Events)> watches = [];
        for (int round = 0; round < 4; round++)
        {
            await pods.ChangeAsync(60);
            foreach (Query query in Queries)
            {
                (long after, bool isProtobuf) = (pods.AnyRevision(), round > 0);
                watches.Add((query, after, isProtobuf, await WatchAsync(server, query, after, isProtobuf)));
                JsonNode list = (await server.SendAsync(HttpMethod.Get, $"/api/v1/{query.Path}")).Body;
                Assert.That(list["items"]!.AsArray(), Has.Count.EqualTo(pods.Current.Values.Count(query.Matches)));
            }
        }

        await pods.ChangeAsync(60);
        foreach ((Query query, long after, bool isProtobuf, Stream events) in watches)
        {
            using var lines = new StreamReader(events);
            foreach ((string type, long revision) in pods.EventsOf(query, after))
            {
                string? found = await (isProtobuf ? ReadFrameAsync(events) : lines.ReadLineAsync())
                    .WaitAsync(TestTimeout);
                // Field 6 of the metadata is the resourceVersion.
                string version = isProtobuf ? $"2{(char)$"{revision}".Length}{revision}" : $"\"{revision}\"";
                Assert.That(found, Does.Contain(type).And.Contain(version), $"{query.Path} after {after}");
            }
        }
    }

    // The event of the compacted revision is still there, but not the object that it replaced.
    [Test]
    public async Task Watches_OfTheCompactedRevision_GetTheRightEvent_OrExpire()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(options => options with
        {
            EventWindowBytes = 0,
        });
        var pods = new RandomPods(server.Store, seed: 1);
        await pods.ChangeAsync(120);
        int expired = 0;
        foreach (long revision in pods.Changes.Select(static change => change.Revision).Take(40..70))
        {
            await server.Store.CompactAsync(new Revision(revision), default);
            foreach (Query query in Queries.Where(query => pods.EventsOf(query, revision - 1).Any()))
            {
                using var lines = new StreamReader(await WatchAsync(server, query, revision - 1, isProtobuf: false));
                JsonNode found = JsonNode.Parse((await lines.ReadLineAsync().WaitAsync(TestTimeout))!)!;
                (string type, long next) = pods.EventsOf(query, revision - 1).First();
                bool mayExpire = (type, next) == ("DELETED", revision)
                    || query.Path.Contains("Selector", StringComparison.Ordinal);
                if (mayExpire && $"{found["object"]!["reason"]}" == "Expired")
                {
                    expired++;
                    continue;
                }

                Assert.That(
                    ($"{found["type"]}", $"{found["object"]!["metadata"]!["resourceVersion"]}"),
                    Is.EqualTo((type, $"{next}")),
                    query.Path);
            }
        }

        Assert.That(expired, Is.Positive);
    }

    [Test]
    public async Task Nodes_ThatCatchUpTogether_ShareOnePass([Values(20, 200)] int nodes)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        var pods = new RandomPods(server.Store, seed: nodes);
        await pods.ChangeAsync(12);
        var compacted = new Revision(pods.Changes[3].Revision);
        await server.Store.CompactAsync(compacted, CancellationToken.None);
        IKeyValueStore store = InterruptedStore.Over(server.Store);
        var cache = new KindCache(
            server.Kinds.Current.Find(Pod.Definition),
            new ObjectStorage(store, TimeProvider.System),
            new EventWindow(0, static () => []),
            new Revision(pods.Changes[^1].Revision));
        CatchUpRequest[] Requests(Revision after, int count) =>
            [.. Enumerable.Range(0, count).Select(node => new CatchUpRequest(new($"n{node}", IsNode: true), after))];
        Task ReadAsync(CatchUpRequest[] requests) =>
            Task.WhenAll(requests.Select(request => cache.CatchUp.ReadAsync(request, default, default)));

        // The first pass hangs until all others wait. The second fails because of one request that is too old.
        CatchUpRequest[] all = [.. Requests(new Revision(1), 2), .. Requests(compacted, nodes)];
        Task reading = ReadAsync(all);
        ((InterruptedStore)store).Interrupt(EtcdErrors.ServerStopped);
        await reading.WaitAsync(TestTimeout);

        Assert.That(((InterruptedStore)store).Watches, Is.EqualTo(2));
        Assert.That((await all[1].Done)?.Reason, Is.EqualTo("Expired"));
        Assert.That(await Task.WhenAll(all[2..].Select(static request => request.Done)), Is.All.Null);
        Assert.That(all[2..].Select(static request => request.Position), Is.All.EqualTo(compacted));
    }

    [Test]
    public async Task History_BeforeARestart_IsReadIntoTheLog_AsFarAsItFits([Values] bool fits)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        var pods = new RandomPods(server.Store, seed: 1);
        await pods.ChangeAsync(30);
        Revision[] at = [.. pods.Changes.Select(static change => new Revision(change.Revision))];
        var cache = new KindCache(
            server.Kinds.Current.Find(Pod.Definition),
            new ObjectStorage(server.Store, TimeProvider.System),
            new EventWindow(fits ? 1 << 20 : 100_000, static () => []),
            at[25]);
        var node = new WatchSignal(new("n1", IsNode: true));
        cache.Log.Register(node);

        await cache.Backfill.ReachBack(at[22], default)!.WaitAsync(TestTimeout);
        await cache.Backfill.ReachBack(at[1], default)!.WaitAsync(TestTimeout);

        Revision first = cache.Log.CompleteAfter;
        var twiceAsFar = new Revision(at[1].Value - (at[25].Value - at[1].Value));
        Assert.That(first, fits ? Is.EqualTo(twiceAsFar) : Is.InRange(at[2], at[21]));
        Assert.That(cache.Log.HasDropped, Is.EqualTo(!fits));
        List<StoreEvent> seen = [];
        for (Revision position = first; position < at[25];)
        {
            position = cache.Log.Collect(node.Scope, position, at[25], seen)!.Value;
        }

        Assert.That(
            seen.Select(static happened => happened.Revision.Value),
            Is.Not.Empty.And.EqualTo(pods.EventsOf(Queries[6], first.Value).Select(static change => change.Revision)
                .TakeWhile(revision => revision <= at[25].Value)));
    }

    [Test]
    public async Task Watches_ThatResumeEverFurtherBack_NeedFewPasses([Values] bool isCompacted)
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        var pods = new RandomPods(server.Store, seed: 1);
        await pods.ChangeAsync(70);
        Revision[] at = [.. pods.Changes.Select(static change => new Revision(change.Revision))];
        if (isCompacted)
        {
            await server.Store.CompactAsync(at[19], default);
        }

        var cache = new KindCache(
            server.Kinds.Current.Find(Pod.Definition),
            new ObjectStorage(server.Store, TimeProvider.System),
            new EventWindow(1 << 22, static () => []),
            at[^1]);
        int passes = 0;
        foreach (Revision position in at[20..].Reverse())
        {
            for (; position < cache.Log.CompleteAfter; passes++)
            {
                await cache.Backfill.ReachBack(position, default)!.WaitAsync(TestTimeout);
            }
        }

        Assert.That(passes, Is.AtMost(8));
    }

    [Test]
    public async Task Nodes_ThatKeepComing_WaitBetweenPasses()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        var pods = new RandomPods(server.Store, seed: 1);
        await pods.ChangeAsync(5);
        (IKeyValueStore store, var time) = (InterruptedStore.Over(server.Store), new FakeTimeProvider());
        var link = (InterruptedStore)store;
        var cache = new KindCache(
            server.Kinds.Current.Find(Pod.Definition),
            new ObjectStorage(store, time),
            new EventWindow(0, static () => []),
            new Revision(pods.Changes[^1].Revision));
        Task ResumeAsync(int count) => Task.WhenAll(Enumerable.Range(0, count).Select(node =>
            cache.CatchUp.ReadAsync(new(new($"n{node}", IsNode: true), new Revision(1)), default, default)));

        // The first pass hangs until ten nodes wait. Theirs seems to take seconds.
        Task first = ResumeAsync(11);
        time.AutoAdvanceAmount = TimeSpan.FromSeconds(1);
        link.Interrupt(EtcdErrors.ServerStopped);
        await first.WaitAsync(TestTimeout);
        Task later = ResumeAsync(10);

        Assert.That(() => later.WaitAsync(TimeSpan.FromSeconds(0.3)), Throws.TypeOf<TimeoutException>());
        Assert.That(link.Watches, Is.EqualTo(2));
        for (; !later.IsCompleted; await Task.Delay(10))
        {
            time.Advance(TimeSpan.FromMinutes(1));
        }

        Assert.That(link.Watches, Is.EqualTo(3));
    }

    private static async Task<Stream> WatchAsync(TestApiServer server, Query query, long after, bool isProtobuf)
    {
        using var request =
            new HttpRequestMessage(HttpMethod.Get, $"/api/v1/{query.Path}watch=1&resourceVersion={after}");
        request.Headers.Accept.ParseAdd(isProtobuf ? "application/vnd.kubernetes.protobuf" : "application/json");
        HttpResponseMessage response = await server.Admin.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        return await response.Content.ReadAsStreamAsync();
    }

    private static async Task<string?> ReadFrameAsync(Stream events)
    {
        byte[] length = new byte[sizeof(int)];
        await events.ReadExactlyAsync(length);
        byte[] frame = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await events.ReadExactlyAsync(frame);
        return Encoding.Latin1.GetString(frame);
    }

    private sealed record ModelPod(string Namespace, string Name, string Node);

    private sealed record Query(string Path, Func<ModelPod, bool> Matches);

    /// <summary>Writes to the store, because the API moves no pod to another node.</summary>
    private sealed class RandomPods(IKeyValueStore store, int seed)
    {
        private readonly Random _random = new(seed);

        public Dictionary<string, ModelPod> Current { get; } = [];

        public List<(long Revision, ModelPod? Before, ModelPod? After)> Changes { get; } = [];

        public long AnyRevision() => Changes[_random.Next(Changes.Count)].Revision;

        public IEnumerable<(string Type, long Revision)> EventsOf(Query query, long after) =>
            from change in Changes
            let matched = change.Before is not null && query.Matches(change.Before)
            let matches = change.After is not null && query.Matches(change.After)
            where change.Revision > after && (matched || matches)
            select (!matched ? "ADDED" : matches ? "MODIFIED" : "DELETED", change.Revision);

        public async Task ChangeAsync(int count)
        {
            for (int index = 0; index < count; index++)
            {
                var pod = new ModelPod(Pick("s0", "s1"), Pick("p1", "p10", "p2"), Pick("", "n1", "n2"));
                string key = $"/registry/pods/{pod.Namespace}/{pod.Name}";
                byte[] bytes = Encoding.UTF8.GetBytes(key);
                if (Current.Remove(key, out ModelPod? before) && _random.Next(4) == 0)
                {
                    var deleted = await store.DeleteRangeAsync(new(KeyBounds.Single(bytes)), default);
                    Changes.Add((deleted.Value!.Header.Revision.Value, before, null));
                    continue;
                }

                var put = await store.PutAsync(new PutCommand(bytes, Encode(pod)), default);
                Changes.Add((put.Value!.Header.Revision.Value, before, Current[key] = pod));
            }
        }

        /// <summary>Padded, so that a backlog has several pieces.</summary>
        private static byte[] Encode(ModelPod pod) => Encoding.UTF8.GetBytes($$$"""
            {"metadata":{"namespace":"{{{pod.Namespace}}}","name":"{{{pod.Name}}}"},
            "spec":{"nodeName":"{{{pod.Node}}}"}}
            """.PadRight(4000));

        private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];
    }
}
