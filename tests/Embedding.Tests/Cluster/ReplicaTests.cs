using Keelson.Cluster;
using Keelson.Store;

namespace Keelson.Embedding.Tests.Cluster;

/// <summary>Goal: replicas form one cluster and never two, and follow their count without a command.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
public sealed class ReplicaTests
{
    /// <summary>Long enough for two members to elect a leader, if they tried.</summary>
    private static readonly TimeSpan Election = TimeSpan.FromSeconds(4);

    [Test]
    public async Task Replica_ThatLosesItsDirectory_IsReplaced()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(3);
        await replicas[0].Store.PutAsync("greeting", "hello");

        await replicas.StopAsync(0, 1, 2);
        Directory.Delete(replicas.DirectoryOf(0), recursive: true);
        await replicas.StartAsync(3);

        await ExpectAsync(replicas, count: 3);
        Assert.That(replicas[0].Members.Count(static member => member.IsLeader), Is.EqualTo(1));

        // During a rollout that shrinks the cluster, its count names no other replica.
        await replicas.StopAsync(0);
        Directory.Delete(replicas.DirectoryOf(0), recursive: true);
        await replicas.StartAsync(1);
        await ExpectAsync(replicas, count: 3);
    }

    [Test]
    public async Task Survivor_RunsNeitherAloneNorElsewhere_ButItsBackupBeginsAnew()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(2);
        await replicas[1].Store.PutAsync("greeting", "hello");
        await replicas.StopAsync(0, 1);
        string directory = replicas.DirectoryOf(1);

        foreach (string rest in (string[])["", "Replicas=2;Ordinal=1;Address=http://127.0.0.2{n}:1"])
        {
            await Assert.ThatAsync(
                () => KeelsonConnection.OpenAsync($"Directory={directory};{rest}"),
                Throws.InstanceOf<IOException>().With.Message.StartsWith("expected"));
        }

        await using (var survivor = KeyValueStore.Open(directory))
        await using (FileStream backup = File.Create($"{directory}.db"))
        {
            await survivor.SnapshotAsync(backup);
        }

        await using var next = new TestReplicas();
        await KeyValueStore.RestoreAsync($"{directory}.db", next.DirectoryOf(0));
        await next.StartAsync(1);
        await ExpectAsync(next, count: 1);
    }

    [Test]
    public async Task Replicas_GrowShrinkAndGrowAgain_AsOneCluster()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(1);
        await replicas[0].Store.PutAsync("greeting", "hello");
        await replicas.StopAsync(0);

        Task growing = replicas.StartAsync(3, 1, 2);
        await Task.Delay(Election);
        Assert.That(replicas.Running, Is.Empty, "two of three are a majority, but the third has the data");
        await Task.WhenAll(growing, replicas.StartAsync(1, 0));
        await ExpectAsync(replicas, count: 3);

        await replicas.RestartAsync(count: 1, ordinal: 2);
        await replicas.RestartAsync(count: 1, ordinal: 1);
        await replicas.StopAsync(1, 2);
        await ExpectAsync(replicas, count: 1);

        await replicas.StartAsync(2, 1);
        await ExpectAsync(replicas, count: 2);
    }

    [Test]
    public async Task Replica_BeyondTheCount_IsRemovedOnlyWhileAway_AndMayComeBack()
    {
        await using var replicas = new TestReplicas();
        await Task.WhenAll(replicas.StartAsync(2, 0, 1), replicas.StartAsync(3, 2));
        await replicas[2].Store.PutAsync("greeting", "hello");
        await Patience.UntilAsync(
            () => replicas.Running.All(static each => each.Members.Count(static member => member.IsConnected) == 3));
        replicas.Time.AutoAdvanceAmount = TimeSpan.FromHours(1);
        await Task.Delay(Election);
        await ExpectAsync(replicas, count: 3);

        await replicas.StopAsync(2);
        await Patience.UntilAsync(() => replicas[0].Members.Count == 2);

        await replicas.StartAsync(3, 2);
        await ExpectAsync(replicas, count: 3);
    }

    [Test]
    public async Task Backup_OfAMember_StartsAnotherCluster_WithItsOwnLimits()
    {
        await using var first = new TestReplicas();
        await using var second = new TestReplicas { Options = new StoreOptions { TransactionOperationsMax = 1 } };
        await first.StartAsync(1);
        await first[0].Store.PutAsync("greeting", "hello");
        string backup = first.DirectoryOf(0) + ".db";
        await using (FileStream file = File.Create(backup))
        {
            await first[0].SnapshotAsync(file);
        }

        await KeyValueStore.RestoreAsync(backup, second.DirectoryOf(1));
        await Assert.ThatAsync(() => second.StartAsync(3, 1), Throws.Exception.Message.Contains("only the first"));
        Directory.Move(second.DirectoryOf(1), second.DirectoryOf(0));
        await second.StartAsync(3);

        await ExpectAsync(second, count: 3);
        var two = new Transaction { Then = [Operation.Put("a", ""), Operation.Put("b", "")] };
        Assert.That(
            await Patience.ErrorOfAsync(async () => await second[1].Store.TransactAsync(two)),
            Is.EqualTo(StoreError.TooManyOperations));
    }

    [Test]
    public async Task Watch_OnAMemberThatRepairsItself_MissesNothing()
    {
        await using var replicas = new TestReplicas { Options = new() { ScrubInterval = TimeSpan.FromSeconds(1) } };
        await replicas.StartAsync(3);
        await replicas[0].Store.PutAsync("greeting", "hello");
        await replicas.RestartAsync(count: 3, ordinal: 0);
        Task<List<WatchChange>> watching = replicas[0].Store.WatchAsync("count").CollectAsync();

        string tree = Directory.GetFiles(replicas.DirectoryOf(0), "tree-*")[0];
        await using (var file = File.Open(tree, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            await file.WriteAsync(new byte[file.Length]);
            file.Flush(flushToDisk: true);
        }

        int puts = 0;
        await Patience.UntilAsync(() =>
        {
            replicas[1].Store.Put("count", $"{++puts}");
            return File.Exists(Path.Combine(replicas.DirectoryOf(0), "repairs"));
        });
        await replicas[1].Store.PutAsync("count", "last");

        Assert.That(
            (await watching).Select(static change => change.KeyValue.Version), Is.EqualTo(Enumerable.Range(1, puts)));
    }

    [Test]
    public async Task LeaderWork_WithoutAMajority_BeginsAgainWhenThatIsBack()
    {
        await using var replicas = new TestReplicas();
        await replicas.StartAsync(2);
        IKeelsonStore store = replicas[0].Store;
        Task? returning = null;

        await store.RunAsLeaderAsync("leader", async (held, _) =>
        {
            try
            {
                if (returning is null)
                {
                    await replicas.StopAsync(1);
                }

                await store.TransactAsync(
                    new Transaction { When = [held.StillHeld], Then = [Operation.Put("greeting", "hello")] }, default);
            }
            finally
            {
                returning ??= replicas.StartAsync(2, 1);
            }
        }).WaitAsync(Patience.Limit);

        await returning!;
        await ExpectAsync(replicas, count: 2);
    }

    private static async Task ExpectAsync(TestReplicas replicas, int count)
    {
        Assert.That(replicas.Running.Count(), Is.EqualTo(count));
        foreach (ClusterStore replica in replicas.Running)
        {
            Assert.That($"{(await replica.Store.GetAsync("greeting"))?.Value}", Is.EqualTo("hello"));
            Assert.That(
                replica.Members.Select(static member => member.Name),
                Is.EqualTo(Enumerable.Range(0, count).Select(static ordinal => $"replica-{ordinal}")));
        }
    }
}
