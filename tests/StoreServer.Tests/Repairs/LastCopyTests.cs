using Keelson.Base.Seams;
using Keelson.Store;
using Keelson.Store.Host.Disk;
using Keelson.StoreServer.Repairs;
using static Keelson.StoreServer.Tests.Repairs.DiskCluster;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>Looking at a member's data never changes it, and a loss is named until it is acknowledged.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.Children)]
internal sealed class LastCopyTests
{
    [Test]
    public async Task Open_OfAMember_ReadsAllAndChangesNothing([Values] bool hasCheckpoint, [Values] bool hasPeersFile)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember member = cluster[2];
        HistoryHash hash = await member.Node.Engine.Snapshots.HashOrRefuseAsync(0);
        await member.StopAsync();
        if (!hasCheckpoint)
        {
            member.Delete("root-?");
            member.Delete("log-end");
        }

        if (!hasPeersFile)
        {
            member.Delete("peers");
        }

        string[] before = Describe(member);
        await using (var store = KeyValueStore.Open(member.Folder))
        {
            Assert.That(await store.HashAsync(), Is.EqualTo(hash));
            Assert.That(await store.SnapshotAsync(Stream.Null), Is.EqualTo(hash.HashRevision));
            TransactionResult read = await store.TransactAsync(
                new Transaction { When = [Condition.Create(Key, Comparison.Greater, 0)] });
            Assert.That((read.Succeeded, $"{store.Get(Key)?.Value}"), Is.EqualTo((true, Value)));
            Assert.That(Assert.Throws<StoreException>(() => store.Put(Key, "")).Error, Is.EqualTo(StoreError.ReadOnly));
            Assert.That(
                Assert.Throws<DiskException>(() => RealDisk.Open(member.Folder)).Error, Is.EqualTo(DiskError.InUse));
        }

        Assert.That(Describe(member), Is.EqualTo(before));
    }

    [Test]
    public async Task Open_OfASingleServer_TakesWrites()
    {
        await using DiskCluster cluster = await StartAsync(size: 1);

        await cluster[0].RestartAsync(() =>
        {
            using var store = KeyValueStore.Open(cluster[0].Folder);
            store.Put(Key, "embedded");
        });

        await cluster[0].ExpectAsync(Key, "embedded");
    }

    [Test]
    public async Task Loss_UntilAcknowledged_IsNamedHereAndToTheOthers()
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember keeper = cluster[0];
        keeper.Options = keeper.Options with { IsUnattended = true };
        int CountMarks() => cluster[1].Node.Engine.Readers.Settings("lost-writes/"u8).Count;

        await keeper.RestartAsync(() =>
        {
            using IOwnedDisk disk = RealDisk.Open(keeper.Folder);
            LostWrites.Copy(disk, keeper.Folder, "set back");
        });

        Assert.That(await keeper.PageAsync("/metrics"), Does.Contain("keelson_lost_writes 1\n"));
        await TestWait.UntilAsync(() => CountMarks() == 1, "the mark");
        LostWrites.Acknowledge(LostWrites.ListUnacknowledged(keeper.Folder).Single());
        await TestWait.UntilAsync(() => CountMarks() == 0, "the end of the mark");
        Assert.That(await keeper.PageAsync("/metrics"), Does.Contain("keelson_lost_writes 0\n"));
        Assert.That(keeper.Log.Count("may have lost writes"), Is.EqualTo(1));
    }

    private static string[] Describe(DiskMember member) =>
        [.. member.Files("*").Select(static path => $"{path} {File.GetLastWriteTimeUtc(path):O}")];
}
