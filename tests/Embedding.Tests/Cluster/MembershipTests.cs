using Keelson.Cluster;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Goal: programs come to a cluster and leave it, and none brings it into danger.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class MembershipTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-test-").FullName;
    private readonly Dictionary<string, Uri> _addresses = new[] { "a", "b", "c" }.ToDictionary(
        static name => name, static _ => new Uri($"http://127.0.0.1:{LoopbackPort.FindFree()}"));

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Test]
    [RetryOnTakenPort]
    public async Task Member_Joins_HasEverythingAndMayLeave()
    {
        await using ClusterStore first = await StartAsync("a", ["a"]);
        await first.Store.PutAsync("greeting", "hello");
        await first.AddMemberAsync(_addresses["b"]);
        await using ClusterStore second = await StartAsync("b", ["a", "b"], isJoining: true);
        Assert.That($"{second.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
        await second.Store.PutAsync("answer", "welcome");
        await first.SynchronizeAsync();
        Assert.That($"{first.Store.Get("answer")?.Value}", Is.EqualTo("welcome"));

        Task watching = second.Store.WatchAsync("greeting").CollectAsync();
        await first.RemoveMemberAsync(_addresses["b"]);
        Assert.That(await Patience.ErrorOfAsync(() => watching), Is.EqualTo(StoreError.Stopped));
        await second.Stopped.WaitAsync(TimeSpan.FromMinutes(1));
        await first.Store.PutAsync("alone", "again");

        await second.DisposeAsync();
        Assert.That(
            async () => await (await StartAsync("b", ["a", "b"])).DisposeAsync(),
            Throws.InstanceOf<IOException>().With.Message.Contains("permanently removed from the cluster: add it"));
    }

    /// <summary>The new ones would begin a cluster of their own, and everybody would find only a part.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Program_ThatGrowsOnlyByNamingMore_KeepsOneCluster()
    {
        string[] all = ["a", "b", "c"];
        ClusterStore first = await StartAsync("a", ["a"]);
        await first.Store.PutAsync("greeting", "hello");
        Assert.That(
            async () => await StartAsync("b", all), Throws.InstanceOf<IOException>().With.Message.Match(
                "cluster ID mismatch: expected .+ in Members .+, found .+ AddMemberAsync comes first"));

        await first.DisposeAsync();
        await using ClusterStore again = await StartAsync("a", all);
        Assert.That(
            async () => await StartAsync("c", all),
            Throws.InstanceOf<IOException>().With.Message.Contains("cluster ID mismatch"));

        await again.AddMemberAsync(_addresses["b"]);
        await using ClusterStore second = await StartAsync("b", all);
        Assert.That($"{second.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
        await again.AddMemberAsync(_addresses["c"]);
        await using ClusterStore third = await StartAsync("c", all, isJoining: true);
        Assert.That($"{third.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));

        await third.DisposeAsync();
        Directory.Delete(Path.Combine(_directory, "c"), recursive: true);
        await using ClusterStore replaced = await StartAsync("c", all);
        Assert.That($"{replaced.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
    }

    [Test]
    [RetryOnTakenPort]
    public void Member_ThatJoinsWhereNobodyAnswers_BeginsNoCluster() => Assert.That(
        async () => await StartAsync("b", ["a", "b"], isJoining: true),
        Throws.InstanceOf<IOException>().With.Message.EndsWith("is started without IsJoining"));

    [Test]
    [RetryOnTakenPort]
    public async Task Member_StartedAfterItsClusterBegan_BelongsToIt()
    {
        string[] all = ["a", "b", "c"];
        ClusterStore[] members = await Task.WhenAll(StartAsync("a", all), StartAsync("b", all));
        await using ClusterStore first = members[0];
        await using ClusterStore second = members[1];
        await first.Store.PutAsync("greeting", "hello");
        await using ClusterStore third = await StartAsync("c", all);
        await third.SynchronizeAsync();
        Assert.That($"{third.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Change_ThatCannotBe_SaysWhy()
    {
        await using ClusterStore first = await StartAsync("a", ["a"]);
        Assert.That(
            async () => await first.AddMemberAsync(_addresses["a"]),
            Throws.InvalidOperationException.With.Message.Contains("Peer URLs already exists"));
        Assert.That(
            async () => await first.RemoveMemberAsync(_addresses["b"]),
            Throws.InvalidOperationException.With.Message.Contains($"no member at {_addresses["b"]}"));
    }

    /// <summary>It has forgotten what it acknowledged. With another such member, writes would be lost.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Member_WithoutItsDirectory_ComesBackOnlyAsANewOne()
    {
        string[] all = ["a", "b", "c"];
        ClusterStore[] members = await Task.WhenAll(all.Select(name => StartAsync(name, all)));
        await using ClusterStore first = members[0];
        await using ClusterStore second = members[1];
        await first.Store.PutAsync("greeting", "hello");
        await members[2].DisposeAsync();
        Directory.Delete(Path.Combine(_directory, "c"), recursive: true);
        Assert.That(
            async () => await (await StartAsync("c", all, replaces: false)).DisposeAsync(),
            Throws.InstanceOf<IOException>().With.Message.Contains("has already been bootstrapped"));

        await first.RemoveMemberAsync(_addresses["c"]);
        await first.AddMemberAsync(_addresses["c"]);
        await using ClusterStore third = await StartAsync("c", all, isJoining: true);
        Assert.That($"{third.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
    }

    /// <summary>The two others have a majority, and what they begin with would take the place of its data.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Store_ThatWasAlone_BecomesTheFirstMemberOnly()
    {
        using (var alone = KeyValueStore.Open(Path.Combine(_directory, "a")))
        {
            alone.Put("greeting", "hello");
        }

        Assert.That(
            async () => await (await StartAsync("a", ["a", "b", "c"])).DisposeAsync(),
            Throws.InstanceOf<IOException>().With.Message.Contains("start this member as the only one first"));
        Assert.That(
            async () => await (await StartAsync("a", ["a", "b"], isJoining: true)).DisposeAsync(),
            Throws.InstanceOf<IOException>().With.Message.Contains("join with an empty directory"));
        await using ClusterStore first = await StartAsync("a", ["a"]);
        await first.AddMemberAsync(_addresses["b"]);
        await using ClusterStore second = await StartAsync("b", ["a", "b"], isJoining: true);
        Assert.That($"{second.Store.Get("greeting")?.Value}", Is.EqualTo("hello"));
    }

    /// <summary>Each restores the same backup, so that none has to take over another's state.</summary>
    [Test]
    [RetryOnTakenPort]
    public async Task Stores_RestoredFromOneBackup_BeginACluster()
    {
        string backup = Path.Combine(_directory, "backup");
        using (var alone = KeyValueStore.OpenInMemory())
        using (FileStream file = File.Create(backup))
        {
            alone.Put("greeting", "hello");
            await alone.SnapshotAsync(file);
        }

        foreach (string name in _addresses.Keys)
        {
            await KeyValueStore.RestoreAsync(backup, Path.Combine(_directory, name));
        }

        ClusterStore[] members = await Task.WhenAll(_addresses.Keys.Select(name => StartAsync(name, ["a", "b", "c"])));
        await members[0].Store.PutAsync("answer", "welcome");
        foreach (ClusterStore member in members)
        {
            await member.SynchronizeAsync();
            Assert.That(member.Store.Range(KeyRange.All).Count, Is.EqualTo(2));
        }

        await Task.WhenAll(members.Select(static member => member.DisposeAsync().AsTask()));
    }

    private async Task<ClusterStore> StartAsync(
        string name, string[] members, bool isJoining = false, bool replaces = true)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var options = new ClusterStoreOptions
        {
            Name = name,
            Directory = Path.Combine(_directory, name),
            Members = members.ToDictionary(static each => each, each => _addresses[each]),
            IsJoining = isJoining,
            ReplacesMembers = replaces,
        };
        return await ClusterStore.StartAsync(options, late.Token);
    }
}
