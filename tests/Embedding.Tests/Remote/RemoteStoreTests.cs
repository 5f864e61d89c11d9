using System.Text.RegularExpressions;
using Keelson.Base.Identity;
using Keelson.Cluster;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Plugins;
using Keelson.Embedding.Tests.Queries;
using Keelson.Extensions;
using Keelson.Processes;
using Keelson.Remote;
using Keelson.Store;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Keelson.Embedding.Tests.Remote;

/// <summary>Goal: a remote store gets past failed servers, certificates and tokens, and repeats no write.</summary>
[TestFixture("keelson")]
[TestFixture("etcd")]
[Category("System")]
[Parallelizable(ParallelScope.All)]
public sealed class RemoteStoreTests(string program)
{
    [Test]
    [Category("Slow")]
    public async Task Calls_WhileEachServerIsKilled_LoseAndRepeatNothing()
    {
        using var servers = new TestServers(program, 3);
        await servers.StartAsync();
        await using var store = new RemoteStore(servers.Options);
        Task<List<WatchChange>> watching = store.WatchAsync("count").CollectAsync();
        Task killing = KillEachAsync(servers);
        List<string> acknowledged = [];

        for (int count = 0; !killing.IsCompleted; count++)
        {
            try
            {
                PutResult put = await store.PutAsync("count", $"{count}");
                acknowledged.Add($"{count}");
                Assert.That((await store.GetAsync("count"))!.ModRevision, Is.GreaterThanOrEqualTo(put.Revision));
                await Task.Delay(5);
            }
            catch (StoreException exception) when (exception.IsTransient && !acknowledged.Contains($"{count}"))
            {
                // Only a write may fail. The watch shows whether it took place.
            }
        }

        await killing;
        await store.PutAsync("count", "last");
        KeyValue[] seen = [.. (await watching).Select(static change => change.KeyValue)];
        Assert.That(acknowledged, Is.Not.Empty);
        Assert.That(seen.Select(static each => $"{each.Value}"), Is.Unique.And.SupersetOf(acknowledged));
        Assert.That(seen.Select(static each => each.Version), Is.EqualTo(Enumerable.Range(1, seen.Length)));
    }

    [Test]
    [Category("Slow")]
    public async Task Clients_OfAFrozenServer_TurnToAnother()
    {
        using var servers = new TestServers(program, 3);
        await servers.StartAsync();
        // Each client begins at a random server, so one of twenty almost surely begins at the frozen one.
        var two = servers.Options with { Endpoints = [.. servers.Options.Endpoints.Take(2)] };
        RemoteStore[] stores = [.. Enumerable.Range(0, 20).Select(_ => new RemoteStore(two))];
        Task<List<WatchChange>>[] watches =
            [.. stores.Select(static store => store.WatchAsync("k", new Base.Identity.Revision(1)).CollectAsync())];
        await Task.WhenAll(stores.Select(static store => store.PutAsync("k", "v").AsTask()));

        servers[0].Signal("STOP");
        await Task.WhenAll(stores.Select(static store => store.GetAsync("k").AsTask()));
        await stores[0].PutAsync("k", "last");

        Assert.That(await Task.WhenAll(watches), Has.All.Count.EqualTo(stores.Length));
        Array.ForEach(stores, static store => store.Dispose());
    }

    [Test]
    public async Task User_SignsInWhenNeeded_AndHasOnlyItsRights()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync("--bcrypt-cost=4");
        await using var store = new RemoteStore(servers.Options with { User = "app", Password = "secret" });
        Task<List<WatchChange>> watching = store.WatchAsync(KeyRange.Prefix("app/")).CollectAsync();
        await store.PutAsync("app/1", "before there are users");
        await servers.RunEtcdctlAsync(
            "user add root:top", "user add app:secret", "role add app", "user grant-role app app",
            "role grant-permission app --prefix readwrite app/", "auth enable");
        await store.PutAsync("app/2", "with a token");

        await servers.StartAsync("--quota-backend-bytes=50000000");
        Assert.That((await ((IMeasuredStore)store).MeasureAsync()).CapacityBytes, Is.EqualTo(50_000_000));
        PutResult last = await store.PutAsync("app/3", "last");

        Assert.That(await watching, Has.Count.EqualTo(2));
        Assert.That(store.Revision, Is.EqualTo(last.Revision));
        await using var wrong = new RemoteStore(servers.Options with { User = "app", Password = "guess" });
        await using var nobody = new RemoteStore(servers.Options);
        StoreError[] errors =
        [
            await Patience.ErrorOfAsync(async () => await store.PutAsync("other", "")),
            await Patience.ErrorOfAsync(() => store.WatchAsync(KeyRange.Between("app/", "z")).CollectAsync()),
            await Patience.ErrorOfAsync(async () => await wrong.GetAsync("app/1")),
            await Patience.ErrorOfAsync(async () => await nobody.GetAsync("app/1")),
        ];
        Assert.That(errors, Has.All.EqualTo(StoreError.PermissionDenied));
    }

    [Test]
    public async Task Endpoint_InEachOfEtcdctlsForms_IsReached()
    {
        using var servers = new TestServers(program, 1);
        (int port, string socket) = (servers.Options.Endpoints[0].Port, $"{servers.Root}/store.sock");
        await servers.StartAsync($"--listen-client-urls=http://127.0.0.1:{port},unix://{socket}");
        string relative = Path.GetRelativePath(".", socket);
        string[] forms =
        [
            $"127.0.0.1:{port}", $"localhost:{port}", $"[::ffff:127.0.0.1]:{port}", $":{port}", $"0.0.0.0:{port}",
            $"http://:{port}", $"http://127.0.0.1:{port}/v3", $"{servers.StartProxy("gateway")}",
            $"unix://{socket}", $"unix:{socket}", $"unix:{relative}", $"unix://{relative}",
        ];

        foreach (string form in forms)
        {
            await using KeelsonConnection opened =
                await KeelsonConnection.OpenAsync($"Endpoints={form};Timeout=00:01:00");
            await opened.Store.PutAsync(form, "");
        }

        await using var store = new RemoteStore(servers.Options);
        Assert.That((await store.RangeAsync(KeyRange.All)).Count, Is.EqualTo(forms.Length));
    }

    [Test]
    public async Task Tls_NeedsTheRightCertificatesOnBothSides()
    {
        using var servers = new TestServers(program, 1, "https");
        using var files = new MemberFiles($"{servers.Root}/pki");
        using var strangers = new MemberFiles($"{servers.Root}/other");
        (ClusterCertificates server, ClusterCertificates client) = (files.Issue("server"), files.Issue("client"));
        // The certificate is for 127.0.0.1, and a socket's name stands for its host.
        (Uri tcp, string socket) = (servers.Options.Endpoints[0], $"{servers.Root}/127.0.0.1:1");
        File.CreateSymbolicLink($"{servers.Root}/stranger", socket);
        await servers.StartAsync(
            $"--cert-file={server.Certificate}", $"--key-file={server.Key}", $"--trusted-ca-file={server.Authority}",
            "--client-cert-auth", $"--listen-client-urls={tcp.OriginalString},unixs://{socket}",
            "--quota-backend-bytes=50000000");
        RemoteStoreOptions right =
            servers.Options with { Authority = client.Authority, Certificate = client.Certificate, Key = client.Key };
        await using var store = new RemoteStore(right);
        await store.PutAsync("k", "right");
        foreach (string form in new[] { tcp.Authority, $"unix://{socket}", $"unixs://{socket}" })
        {
            await using var other = new RemoteStore(right with { Endpoints = [new(form, UriKind.RelativeOrAbsolute)] });
            Assert.That(await other.GetAsync("k"), Is.Not.Null);
            Assert.That((await ((IMeasuredStore)other).MeasureAsync()).CapacityBytes, Is.EqualTo(50_000_000));
        }

        foreach (RemoteStoreOptions wrong in new[]
        {
            right with { Certificate = null, Key = null },
            right with { Authority = strangers.Issue("stranger").Authority },
            right with { Endpoints = [new($"unixs://{servers.Root}/stranger")] },
            right with { Endpoints = [new($"https://localhost:{right.Endpoints[0].Port}")] },
        })
        {
            await using var refused = new RemoteStore(wrong with { Timeout = TimeSpan.FromSeconds(1) });
            await Patience.ErrorOfAsync(async () => await refused.PutAsync("k", "wrong"));
            await Patience.ErrorOfAsync(async () => await refused.GetCollection<int>("c/").OpenViewAsync());
        }

        Assert.That((await store.GetAsync("k"))!.Version, Is.EqualTo(1));
    }

    /// <summary>Method: a pause that is longer than the client's reminder, and shorter than a server's own.</summary>
    [Test]
    [Category("Slow")]
    public async Task Watch_ThatIsIdle_OutlivesACompactionAndARestart()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync();
        await using var store = new RemoteStore(servers.Options);
        Revision first = (await store.PutAsync("other", "1")).Revision;
        await using IAsyncEnumerator<WatchBatch> watch = store.WatchAsync("quiet", first).GetAsyncEnumerator();
        Task<bool> next = watch.MoveNextAsync().AsTask();
        Revision last = (await store.PutAsync("other", "2")).Revision;
        await Task.Delay(TimeSpan.FromSeconds(135));
        await servers.RunEtcdctlAsync($"compact {last}");

        await servers.StartAsync();
        await store.PutAsync("quiet", "news");

        Assert.That(await next.WaitAsync(Patience.Limit), Is.True);
    }

    [Test]
    public async Task Delete_InAFullStore_NeedsNoRoomForANewIndex()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync("--quota-backend-bytes=4000000");
        await using var store = new RemoteStore(servers.Options);
        await store.GetCollection<int>("numbers/").PutAsync("one", 1);
        var full = await Assert.ThrowsAsync<StoreException>(async () =>
        {
            for (int puts = 0; puts < 10_000; puts++)
            {
                await store.PutAsync($"ballast/{puts}", new byte[100_000]);
            }
        });
        Assert.That(full!.Error, Is.EqualTo(StoreError.NoSpace));

        StoreCollection<int> numbers = store.GetCollection<int>("numbers/");
        numbers.AddIndex("new", static number => number);

        Assert.That(await numbers.DeleteAsync("one"), Is.True);
    }

    [Test]
    public async Task Backup_ThatIsServed_CanBeRead_AndNotWritten()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync();
        await servers.RunEtcdctlAsync("put a 1", $"snapshot save {servers.Root}/backup.db");
        using ChildProcess view = TestServers.Serve($"{servers.Root}/backup.db");
        await view.WaitForLineAsync("unix://");
        var address = new Uri(Regex.Match(view.Text, @"unix://\S+\.sock").Value);
        await using var store = new RemoteStore(servers.Options with { Endpoints = [address] });

        Assert.That((await store.GetAsync("a"))!.Value == "1");
        var write = new Transaction { Then = [Operation.Put("a", "2")] };
        Assert.That(
            (await Assert.ThrowsAsync<StoreException>(async () => await store.TransactAsync(write)))!.Message,
            Does.Contain("can only be read"));
    }

    [Test]
    public async Task View_OfAStoreThatWentBack_ListsAgain()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync();
        await using var store = new RemoteStore(servers.Options);
        StoreCollection<int> numbers = store.GetCollection<int>("numbers/");
        await numbers.PutAsync("one", 1);
        await numbers.PutAsync("two", 2);
        await using LiveView<int> view = await numbers.OpenViewAsync();
        await numbers.PutAsync("three", 3);
        await Patience.UntilAsync(() => view.Current.Items.Count == 3);

        servers[0].Kill();
        Directory.Delete($"{servers.Root}/0", recursive: true);
        await servers.StartAsync();
        await numbers.PutAsync("one", -1);

        await Patience.UntilAsync(() => view.Current.Items.Values.SequenceEqual([-1]));
        using var sample = KeelsonProcess.StartSample("RemoteStore", $"{servers.Options.Endpoints[0]}");
        Assert.That((await sample.WaitForEndAsync()).Output, Is.EqualTo("voyage 1\n"));
    }

    [Test]
    public async Task Index_OfAStoreThatWentBack_AndPassedItsRevision_IsCheckedAgain()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync();
        await using var store = new RemoteStore(servers.Options);
        var book = new OrderBook(store);
        await book.ByNumber.BuildAsync();
        await IndexTests.ImportAsync(store, 10);
        servers[0].Kill();
        foreach (string file in Directory.GetFiles($"{servers.Root}/0", "*", SearchOption.AllDirectories))
        {
            string copy = $"{servers.Root}/backup/{Path.GetRelativePath($"{servers.Root}/0", file)}";
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }

        await servers.StartAsync();
        await book.ByNumber.CountAsync();
        Assert.That(await book.ByNumber.CountAsync(), Is.EqualTo(10));

        servers[0].Kill();
        Directory.Delete($"{servers.Root}/0", recursive: true);
        Directory.Move($"{servers.Root}/backup", $"{servers.Root}/0");
        await servers.StartAsync();
        await using var other = new RemoteStore(servers.Options);
        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => other.PutAsync("other", "").AsTask()));

        Assert.That(await book.ByNumber.CountAsync(), Is.EqualTo(10));
    }

    [Test]
    public async Task Index_ForAUserWhoMayOnlyRead_HasItemsThatWereWrittenWithoutIt()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync("--bcrypt-cost=4");
        await using var store = new RemoteStore(servers.Options with { User = "app", Password = "secret" });
        await new OrderBook(store).ByNumber.BuildAsync();
        await IndexTests.ImportAsync(store, 400);
        await servers.RunEtcdctlAsync(
            "user add root:top", "user add app:secret", "role add app", "user grant-role app app",
            "role grant-permission app --from-key read a", "auth enable");

        CollectionQuery<SampleOrder, int?> late = new OrderBook(store).ByNumber.From(100);
        Assert.That((await late.CountAsync(), await late.EnumerateAsync().CountAsync()), Is.EqualTo((300, 300)));
    }

    [Test]
    public async Task Host_WithAWrappedRemoteStore_CompactsNothing()
    {
        using var servers = new TestServers(program, 1);
        await servers.StartAsync();
        await using var store = new RemoteStore(servers.Options);
        await store.PutAsync("k", "v");
        int attempts = 0;
        IKeelsonStore wrapper = HookedStore.Create(store, call => attempts += call == "CompactAsync" ? 1 : 0);
        await using ServiceProvider services = new ServiceCollection().AddLogging().AddSingleton(wrapper)
            .AddKeelsonStore(static options => options.HistoryRetention = TimeSpan.FromMilliseconds(50))
            .BuildServiceProvider();

        await services.GetRequiredService<IHostedService>().StartAsync(CancellationToken.None);
        await Patience.UntilAsync(() => attempts > 1 || store.CompactRevision.Value > 0);

        Assert.That(store.CompactRevision.Value, Is.Not.Positive);
    }

    private static async Task KillEachAsync(TestServers servers)
    {
        for (int index = 0; index < servers.Options.Endpoints.Count; index++)
        {
            await Task.Delay(TimeSpan.FromSeconds(1));
            await servers.StartAsync(index);
        }
    }
}
