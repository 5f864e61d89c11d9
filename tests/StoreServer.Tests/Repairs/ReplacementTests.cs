using Keelson.Processes;
using Keelson.Rpc;
using Keelson.StoreServer.Options;
using static Keelson.StoreServer.Tests.Repairs.DiskCluster;

namespace Keelson.StoreServer.Tests.Repairs;

/// <summary>A member that has forgotten its votes returns under a new ID, and only with a healthy majority.</summary>
[Category("Long")]
[Parallelizable(ParallelScope.Children)]
internal sealed class ReplacementTests
{
    private const string Waits = "waiting for a healthy majority";

    [TestCase("an empty disk", Category = "Basic")]
    [TestCase("a bit of the log")]
    [TestCase("no log")]
    [TestCase("no identity")]
    [TestCase("only the identity")]
    public async Task Member_WithoutItsVotes_ReturnsUnderANewId(string loss)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember sick = cluster[0];
        ulong id = sick.Id;

        await sick.RestartAsync(loss switch
        {
            "an empty disk" => () => Directory.Delete(sick.Folder, recursive: true),
            "a bit of the log" => () => sick.Flip("log-0*", Value),
            "no log" => () => sick.Delete("log-*"),
            "no identity" => () => sick.Delete("identity"),
            _ => () => sick.Delete("*-*"),
        });

        await ExpectReplacedAsync(cluster, id);
        bool hadHistory = loss is not ("an empty disk" or "only the identity");
        Assert.That(sick.Files("damaged-1-history-*"), Has.Length.EqualTo(hadHistory ? 1 : 0));

        // Its ID no longer follows from its flags.
        id = sick.Id;
        await sick.RestartAsync(() => sick.Delete("*"));
        await ExpectReplacedAsync(cluster, id);
    }

    [Test]
    public async Task Members_ThatLoseTheirDisksInTurn_AsSoonAsTheLastServes_AreAllReplaced()
    {
        await using DiskCluster cluster = await StartAsync(3, "--heartbeat-interval=200");

        foreach (DiskMember member in cluster.Members)
        {
            await member.RestartAsync(() => member.Delete("*"));
            var roster = StoreServer.Membership.MemberRoster.Read(member.Node.Engine);
            Assert.That(roster.Configuration?.Configuration.Voters, Has.Count.EqualTo(3));
        }

        await cluster.ExpectWholeAsync();
    }

    [Test]
    public async Task Member_WithItsLogOnAnotherDisk_SurvivesTheLossAndReturnOfEither([Values] bool losesLog)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember sick = cluster[0];
        await sick.RestartAsync(() => sick.Options = sick.Options with { LogDirectory = $"{cluster.Root}/log" });
        ulong id = sick.Id;

        string volume = losesLog ? $"{cluster.Root}/log" : sick.Folder;
        await sick.RestartAsync(() => Directory.Move(volume, $"{cluster.Root}/away"));
        await ExpectReplacedAsync(cluster, id);

        id = sick.Id;
        await sick.RestartAsync(() =>
        {
            Directory.Delete(volume, recursive: true);
            Directory.Move($"{cluster.Root}/away", volume);
        });

        await ExpectReplacedAsync(cluster, id);
    }

    /// <summary>Its files are whole. Only the leader knows that it has acknowledged more.</summary>
    [Test]
    public async Task Member_WhoseDiskWasSetBack_IsReplaced()
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember sick = await cluster.FindAsync(isLeader: false);
        ulong id = sick.Id;
        Dictionary<string, byte[]> snapshot = [];
        await sick.RestartAsync(() => snapshot = sick.Files("*").ToDictionary(path => path, File.ReadAllBytes));
        await cluster.ExpectWholeAsync();

        await sick.RestartAsync(() =>
        {
            sick.Delete("*");
            snapshot.ToList().ForEach(static file => File.WriteAllBytes(file.Key, file.Value));
        });

        await ExpectReplacedAsync(cluster, id);
    }

    [Test]
    public async Task SecondProcess_UnderAMembersName_EvictsNobody([Values] bool isMemberRestarting)
    {
        await using DiskCluster cluster = await StartAsync();
        ulong id = cluster[0].Id;
        var second = new DiskMember(cluster[0].Options with
        {
            DataDirectory = $"{cluster.Root}/second",
            ListenPeerUrls = [EndpointUrl.Parse($"http://127.0.0.1:{LoopbackPort.FindFree()}", out _)!],
        });
        if (isMemberRestarting)
        {
            await cluster[0].StopAsync();
        }

        await cluster.FindAsync(isLeader: true);

        Task starting = second.StartAsync();
        if (isMemberRestarting)
        {
            await second.Log.WaitForAsync("does not reach this process");
            await cluster[0].StartAsync();
        }

        Assert.That((await Assert.ThrowsAsync<IOException>(() => starting))!.Message, Does.Contain("second process"));
        await cluster.ExpectWholeAsync();
        Assert.That(cluster[1].Node.Members.List().Select(static member => member.ID), Has.Member(id));
    }

    [Test]
    public async Task TwoEmptyMembersOfThree_Wait_AndTheSurvivorGoesOnWithOtherRevisions()
    {
        await using DiskCluster cluster = await StartAsync();
        await LoseTwoAsync(cluster);
        Task[] starting = [cluster[0].StartAsync(), cluster[1].StartAsync()];
        await Task.WhenAll(cluster[0].Log.WaitForAsync(Waits), cluster[1].Log.WaitForAsync(Waits));
        Assert.That(starting, Has.None.Property(nameof(Task.IsCompleted)).True);
        await LoseTwoAsync(cluster);

        DiskMember survivor = cluster[2];
        await survivor.RestartAsync(
            () => survivor.Options = survivor.Options with { ForceNewCluster = true, ForcedRevisionBump = 1000 });

        await survivor.ExpectAsync(Key, Value);
        Assert.That(survivor.Node.Engine.State.CompactRevision, Is.EqualTo(1005));
        Assert.That(await survivor.PutAsync("after", "the bump"), Is.EqualTo(RpcStatus.OK));
        cluster[0].Options = cluster[0].Options with { Introducers = survivor.Options.InitialAdvertisePeerUrls };
        await cluster[0].StartAsync();
        await cluster[0].ExpectAsync(Key, Value);
        Assert.That(cluster[0].Node.Engine.State.Revision.Value, Is.GreaterThan(1006), "the put has jumped");
    }

    [Test]
    public async Task ForceNewCluster_LeftInTheFlagsOfAClusterThatHasGrownAgain_IsIgnored([Values] bool isNoted)
    {
        await using DiskCluster cluster = await StartAsync();
        await LoseTwoAsync(cluster);
        DiskMember survivor = cluster[2];
        await survivor.RestartAsync(() => survivor.Options = survivor.Options with { ForceNewCluster = true });
        foreach (DiskMember member in (DiskMember[])[cluster[0], cluster[1]])
        {
            member.Options = member.Options with { Introducers = survivor.Options.InitialAdvertisePeerUrls };
            await member.StartAsync();
            await member.ExpectAsync(Key, Value);
        }

        await survivor.StopAsync();
        Assert.That(await cluster[0].PutAsync("later", "write"), Is.EqualTo(RpcStatus.OK));
        if (!isNoted)
        {
            survivor.Delete("forced");
        }

        await survivor.StartAsync();

        await survivor.ExpectAsync("later", "write");
        await survivor.Log.WaitForAsync("ignored --force-new-cluster");

        await LoseTwoAsync(cluster);
        await survivor.RestartAsync(() => survivor.Delete("forced"));
        Assert.That(await survivor.PutAsync("forced", "again"), Is.EqualTo(RpcStatus.OK));
    }

    /// <summary>They cannot tell this from a first start, and found a cluster with the same IDs.</summary>
    [Test]
    public async Task TwoEmptyMembers_ThatStartWhileTheThirdIsDown_NeverOverwriteIt()
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember good = cluster[2];
        await good.StopAsync();
        await LoseTwoAsync(cluster);
        await Task.WhenAll(cluster[0].StartAsync(), cluster[1].StartAsync());
        for (int write = 0; write < 30; write++)
        {
            await cluster[0].PutAsync(Key, "of the empty ones");
        }

        Task starting = good.StartAsync();
        await Task.WhenAll(cluster[0].Node.Failed, cluster[1].Node.Failed).WaitAsync(TestWait.Limit);

        Assert.That(starting.IsCompleted, Is.False);
        await good.RestartAsync(() => good.Options = good.Options with { ForceNewCluster = true });
        await good.ExpectAsync(Key, Value);
    }

    /// <summary>A member that has just been upgraded knows no directories.</summary>
    [Test]
    public async Task EmptyMember_DoesNotElectOneThatIsBehind_AndKnowsNoDirectories()
    {
        await using DiskCluster cluster = await StartAsync();
        (DiskMember good, DiskMember empty, DiskMember behind) = (cluster[0], cluster[1], cluster[2]);
        ulong id = empty.Id;
        await behind.StopAsync();
        behind.Delete("directories");
        await good.ExpectAsync(Key, Value);
        Assert.That(await good.PutAsync("last", "acknowledged"), Is.EqualTo(RpcStatus.OK));
        await Task.WhenAll(good.StopAsync(), empty.StopAsync());
        empty.Delete("*");

        Task starting = empty.StartAsync();
        await TestWait.UntilAsync(() => empty.Files("identity").Length > 0, "its old identity");
        starting = Task.WhenAll(starting, behind.StartAsync());
        await empty.Log.WaitForAsync(Waits);
        await Task.WhenAll(starting, good.StartAsync());

        await ExpectReplacedAsync(cluster, id);
        await behind.ExpectAsync("last", "acknowledged");
    }

    /// <summary>
    /// With other members in its flags than the cluster began with, it computes another cluster's ID.
    /// </summary>
    [TestCase(false, false)]
    [TestCase(true, true)]
    public async Task EmptyMember_ThatStartsAlone_WithTheFlagsOfAGrownCluster_IsReplaced(
        bool areFoundersReplaced, bool isRestarted)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember empty = cluster[2];
        foreach (DiskMember founder in areFoundersReplaced ? cluster.Members : [])
        {
            await founder.RestartAsync(() => founder.Delete("*"));
        }

        ulong id = empty.Id;
        await Task.WhenAll(cluster.Members.Select(static member => member.StopAsync()));
        empty.Delete("*");
        string fourth = $"m3=http://127.0.0.1:{LoopbackPort.FindFree()}";
        empty.Options = empty.Options with { InitialCluster = $"{empty.Options.InitialCluster},{fourth}" };

        Task starting = empty.StartAsync();
        await TestWait.UntilAsync(() => empty.Files("directories").Length > 0, "its start as a founder");
        if (isRestarted)
        {
            await empty.StopAsync();
            starting = empty.StartAsync();
        }

        await Task.WhenAll(starting, cluster[0].StartAsync(), cluster[1].StartAsync());

        await ExpectReplacedAsync(cluster, id);
    }

    [Test]
    public async Task ForceNewCluster_OnAMemberThatHasLostItsData_IsRefused([Values("*", "*-*")] string gone)
    {
        await using DiskCluster cluster = await StartAsync();
        DiskMember lost = cluster[0];
        await lost.RestartAsync(() => lost.Options = lost.Options with { PeersCopy = $"{cluster.Root}/peers" });
        lost.Options = lost.Options with { ForceNewCluster = true };

        IOException? refusal = await Assert.CatchAsync<IOException>(() => lost.RestartAsync(() => lost.Delete(gone)));

        Assert.That(refusal!.Message, Does.Contain("to force a new cluster from, found none"));
        Assert.That(
            StoreServer.Membership.MemberProbe.ReadKnown(lost.Folder, lost.Options.PeersCopy), Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Member_WithReplacementTurnedOff_DoesNotStart()
    {
        await using DiskCluster cluster = await StartAsync(3, "--auto-replace=false");

        IOException? refusal =
            await Assert.CatchAsync<IOException>(() => cluster[0].RestartAsync(() => cluster[0].Delete("*")));

        Assert.That(refusal!.Message, Does.Contain("has already been bootstrapped"));
    }

    private static async Task LoseTwoAsync(DiskCluster cluster)
    {
        foreach (DiskMember lost in cluster.Members[..2])
        {
            await lost.StopAsync();
            lost.Delete("*");
        }
    }

    private static async Task ExpectReplacedAsync(DiskCluster cluster, ulong old)
    {
        await cluster.ExpectWholeAsync();
        ulong[] ids = [.. cluster.Members.Select(static member => member.Id)];
        Assert.That(ids, Has.No.Member(old));
        Assert.That(cluster[1].Node.Members.List().Select(static member => member.ID), Is.EquivalentTo(ids));
        await TestWait.UntilAsync(
            () => StoreServer.Membership.MemberRoster.Read(cluster[1].Node.Engine).Configuration?.Configuration
                is { IsJoint: false, Voters.Count: 3 },
            "three voters");
    }
}
