using Keelson.Base.Identity;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host;
using Keelson.Store.Host.Snapshots;
using Keelson.StoreServer.Membership;
using Keelson.StoreServer.Repairs;
using Keelson.StoreServer.Tests.Repairs;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.StoreServer.Tests.Startup;

/// <summary>Whole servers in clusters that have a past. The simulation draws many more such histories.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.Children)]
internal sealed class HistoryTests
{
    [Test]
    public async Task FormerMember_BesideARestoredCluster_StaysOutUntilItIsToldToRejoin([Values] bool isSecondRestore)
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        string backup = await SaveAsync(cluster);
        if (isSecondRestore)
        {
            await RestoreAsync(cluster, backup, cluster.Members);
        }

        DiskMember former = cluster[2];
        await PutAsync(former, "after the backup");
        await RestoreAsync(cluster, backup, cluster.Members[..2]);
        await PutAsync(cluster[0], "after the restore");

        IOException? refusal = await Assert.ThrowsAsync<IOException>(former.StartAsync);
        Assert.That(refusal!.Message, Does.Contain("is stale").And.Contain("`keelson store rejoin "));
        await former.RestartAsync(() => File.WriteAllText(former.PathOf("rejoin"), ""));
        await former.ExpectAsync("after the restore", "yes");
        await former.ExpectAsync("after the backup", "");
        AssertKeeps(former, "after the backup");
    }

    [Test]
    public async Task Member_ToldToRejoinAtAPeerUrl_JoinsThatCluster_AndKeepsItsWrites()
    {
        await using DiskCluster own = await DiskCluster.StartAsync(size: 1);
        await using DiskCluster other = await DiskCluster.StartAsync(size: 1);
        await PutAsync(own[0], "its own");
        await PutAsync(other[0], "the other's");
        own[0].Options = own[0].Options with { Name = "moved" };

        await own[0].RestartAsync(
            () => RejoinRequest.Write(own[0].Folder, $"{other[0].Options.InitialAdvertisePeerUrls[0]}"));

        await own[0].ExpectAsync("the other's", "yes");
        AssertKeeps(own[0], "its own");
    }

    [Test]
    public async Task Drill_OnAMembersMachine_StopsNobody_AndRaisesAnAlarm()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        string backup = await SaveAsync(cluster);
        DiskMember drill = cluster[2];
        await drill.StopAsync();
        Directory.Delete(drill.Folder, recursive: true);
        // Masters know each other by their keys, so their restores replace a cluster under any ID.
        foreach (DiskMember member in cluster.Members[..2])
        {
            member.Options = member.Options with { IsUnattended = true };
        }

        await StopAsync(cluster.Members);
        await Task.WhenAll(cluster[0].StartAsync(), cluster[1].StartAsync());
        drill.Options = drill.Options with { InitialCluster = drill.Options.InitialCluster.Split(',')[2] };
        await MemberRestore.RunAsync(backup, drill.Folder, new RestoreOptions(), drill.Options, default);
        await drill.StartAsync();
        await StopAsync(cluster.Members[..2]);
        await Task.WhenAll(cluster[0].StartAsync(), cluster[1].StartAsync());

        ExpectAlarm(cluster[0], 1);
        ExpectAlarm(drill, 1);
        await PutAsync(cluster[0], "in production");
        await PutAsync(drill, "in production");
        await drill.StopAsync();
        ExpectAlarm(cluster[0], 0);
    }

    [Test]
    public async Task Restore_OnAClockThatIsBehind_BeginsAfterItsAncestors()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync(size: 1);
        Generation founded = IdentityFile.FindOrigin(cluster[0].Folder)!.Generation;
        string folder = $"{cluster.Root}/restored";
        var clock = new FakeTimeProvider(DateTimeOffset.FromUnixTimeMilliseconds(founded.Began).AddHours(-1));
        RestoreOptions options = MemberRestore.Complete(new(), cluster[0].Options, clock, new SystemRandom());

        await SnapshotRestore.RunAsync(await SaveAsync(cluster), folder, options, default);

        Assert.That(IdentityFile.FindOrigin(folder)!.Generation.Began, Is.GreaterThan(founded.Began));
    }

    [Test]
    public async Task Member_ThatStartedOnceWithoutItsVolume_ReturnsWithIt()
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        DiskMember member = cluster[2];
        await member.RestartAsync(() => Directory.Move(member.Folder, $"{cluster.Root}/volume"));
        // A folder in its place keeps the verdict from being written, as a full disk does.
        Directory.CreateDirectory($"{cluster.Root}/volume/verdict");
        IOException? refusal = await Assert.ThrowsAsync<IOException>(
            () => member.RestartAsync(() => Replace(member, $"{cluster.Root}/volume")));
        Assert.That(refusal!.Message, Does.Contain("cannot note that"));

        await member.RestartAsync(() => Directory.Delete(member.PathOf("verdict")));
        await cluster.ExpectWholeAsync();
        Assert.That(LostWrites.ListFolders(member.Folder), Is.Empty);
        Assert.That(member.Files("repairs"), Is.Empty, "the disk is not to blame");
    }

    [Test]
    public async Task EmptyMember_WhoseFlagsNameOnlyItself_IsCalledByItsCluster([Values] bool areOthersLate)
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        DiskMember first = cluster[0];
        first.Options = first.Options with { InitialCluster = first.Options.InitialCluster.Split(',')[0] };
        if (areOthersLate)
        {
            // Like the founder of a cluster that has grown, it has run with these flags.
            await first.RestartAsync(static () => { });
            await cluster.ExpectWholeAsync();
            await StopAsync(cluster.Members);
            await first.RestartAsync(() => first.Delete("*"));
            await PutAsync(first, "in the empty store");
            await Task.WhenAll(cluster[1].StartAsync(), cluster[2].StartAsync());
            await first.Node.Failed.WaitAsync(TestWait.Limit);
            Assert.That(first.Node.WantsRestart);
            await first.RestartAsync(static () => { });
            AssertKeeps(first, "in the empty store");
        }
        else
        {
            first.Options = first.Options with { InitialClusterState = "existing" };
            await first.RestartAsync(() => first.Delete("*"));
        }

        await cluster.ExpectWholeAsync();
    }

    /// <summary>After a crash the write is only in the member's log, where nothing marks it as committed.</summary>
    [Test]
    public async Task Member_WithTheLastCopyOfAWrite_KeepsIt([Values] bool hasCrashed)
    {
        await using DiskCluster cluster = await DiskCluster.StartAsync();
        (DiskMember setBack, DiskMember last, DiskMember behind) = (cluster[0], cluster[1], cluster[2]);
        await setBack.RestartAsync(() => Copy(setBack, $"{cluster.Root}/snapshot"));
        await behind.StopAsync();
        await PutAsync(last, "acknowledged");
        LogIndex written = last.Node.Engine.State.AppliedIndex;
        await TestWait.UntilAsync(
            () => CommitNote.Read(new FolderNotes(last.Folder))?.Terms.Last.Index >= written, "the note");
        Copy(last, $"{cluster.Root}/crashed");
        await StopAsync(cluster.Members);
        Replace(setBack, $"{cluster.Root}/snapshot");
        if (hasCrashed)
        {
            Replace(last, $"{cluster.Root}/crashed");
        }

        await Task.WhenAll(setBack.StartAsync(), behind.StartAsync());
        await PutAsync(setBack, "afterwards");
        await last.StartAsync();
        await last.ExpectAsync("afterwards", "yes");
        AssertKeeps(last, "acknowledged");
    }

    private static async Task PutAsync(DiskMember member, string key)
    {
        // The read waits for a leader.
        await member.ExpectAsync(key, "");
        Assert.That(await member.PutAsync(key, "yes"), Is.EqualTo(RpcStatus.OK));
    }

    private static void ExpectAlarm(DiskMember member, int value) => Assert.That(
        () => member.PageAsync("/metrics"), Does.Contain($"keelson_rival_cluster {value}\n").After(60_000, 100));

    private static void AssertKeeps(DiskMember member, string key)
    {
        using var kept = KeyValueStore.Open(LostWrites.ListUnacknowledged(member.Folder).Single().Folder);
        Assert.That($"{kept.Get(key)?.Value}", Is.EqualTo("yes"));
    }

    private static Task StopAsync(DiskMember[] members) =>
        Task.WhenAll(members.Select(static each => each.StopAsync()));

    private static async Task<string> SaveAsync(DiskCluster cluster)
    {
        await using FileStream file = File.Create($"{cluster.Root}/backup.db");
        await cluster[0].Node.Engine.Snapshots.WriteAsync(file, CancellationToken.None);
        return file.Name;
    }

    private static async Task RestoreAsync(DiskCluster cluster, string backup, DiskMember[] members)
    {
        await StopAsync(cluster.Members);
        foreach (DiskMember member in members)
        {
            Directory.Delete(member.Folder, recursive: true);
            await MemberRestore.RunAsync(backup, member.Folder, new RestoreOptions(), member.Options, default);
        }

        await Task.WhenAll(members.Select(static member => member.StartAsync()));
    }

    private static void Copy(DiskMember member, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (string name in member.Files("*").Select(static path => Path.GetFileName(path)))
        {
            if (name != "lock" && !name.StartsWith("prewrite", StringComparison.Ordinal))
            {
                File.WriteAllBytes(Path.Combine(folder, name), DiskMember.ReadShared(member.PathOf(name)));
            }
        }
    }

    private static void Replace(DiskMember member, string folder)
    {
        Directory.Delete(member.Folder, recursive: true);
        Directory.Move(folder, member.Folder);
    }
}
