using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Clusters whose members are added, removed and replaced with etcdctl.</summary>
public sealed class MembershipTests
{
    private const string RemovedText = "the member has been permanently removed from the cluster";

    [Test]
    [RetryOnTakenPort]
    public void Cluster_GrowsToThreeUnderPutsAndShrinksAgain_FailsNone()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartFirst(ClusterProcesses.FreeEndpoints(3));
        using var puts = new SteadyPuts(cluster, 0);
        cluster.Join(0, 1);
        cluster.Join(1, 2);
        ProcessResult status = cluster.Etcdctl("endpoint", "status");
        Assert.That(status.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(3));
        Assert.That(cluster.Etcdctl("endpoint", "health").ExitCode, Is.Zero);
        foreach (int member in new[] { 2, 1 })
        {
            cluster.Persist(0, "member", "remove", cluster.IdOf(0, member));
            ProcessResult end = cluster.WaitForEnd(member);
            Assert.That(end.ExitCode, Is.Zero);
            Assert.That(end.Errors, Does.Contain(RemovedText));
        }

        int count = puts.Stop();
        Assert.That(
            cluster.Etcdctl([0], "get", "k", "-w", "json").Output, Does.Contain($"\"version\":{count}"),
            "each put happened once");
    }

    [Test]
    [RetryOnTakenPort]
    public void Leader_Removed_EndsAndTheOthersGoOn()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        string leader = cluster.Etcdctl("endpoint", "status").Output.Split('\n')
            .Single(line => line.Contains(", true, false, ", StringComparison.Ordinal)).Split(',')[0];
        int gone = cluster.Endpoints.ToList().IndexOf(leader);
        int other = (gone + 1) % 3;
        cluster.Persist(gone, "member", "remove", cluster.IdOf(other, gone));
        Assert.That(cluster.WaitForEnd(gone).ExitCode, Is.Zero);
        cluster.Etcdctl([other], "put", "k", "w").RequireSuccess();
        ProcessResult again = cluster.StartExpectingExit(gone);
        Assert.That(again.ExitCode, Is.Zero);
        Assert.That(again.Errors, Does.Contain(RemovedText).And.Not.Contain("ready to serve"));
    }

    /// <summary>
    /// With its disk the member has lost what it acknowledged, so it must not rejoin under its old id.
    /// </summary>
    [Test]
    [RetryOnTakenPort]
    public void Member_WithAnEmptyDisk_IsRemovedAndAddedAnew()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        string id = cluster.IdOf(0, 2);
        cluster.Kill(2);
        cluster.Empty(2);
        ProcessResult refused = cluster.StartExpectingExit(2, "--auto-replace=false");
        Assert.That(refused.ExitCode, Is.Not.Zero);
        Assert.That(refused.Errors, Does.Contain($"member {id} has already been bootstrapped"));
        cluster.Persist(0, "member", "remove", id);
        cluster.Join(0, 2);
        Assert.That(cluster.IdOf(0, 2), Is.Not.EqualTo(id));
        Assert.That(
            cluster.Etcdctl([2], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
        Assert.That(Hashes(cluster).Distinct().Count(), Is.EqualTo(1));
    }

    /// <summary>etcd's begins a cluster of its own, and never becomes a member.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Member_AddedAndStartedAsOfANewCluster_Joins()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(2);
        using ClusterProcesses cluster = ClusterProcesses.StartFirst(peers);
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        cluster.Persist(0, "member", "add", "m1", "--peer-urls", $"http://{peers[1]}");
        cluster.Start(1);
        Assert.That(cluster.Etcdctl([1], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
    }

    /// <summary>etcd's would begin another cluster, and each client would find the data of one of them.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Members_ThatNameOneOfAnotherCluster_DoNotBegin()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartFirst(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        ProcessResult refused = cluster.StartExpectingExit(1);
        Assert.That(refused.ExitCode, Is.EqualTo(1));
        Assert.That(refused.Errors, Does.Contain("cluster ID mismatch").And.Contain("member add` comes first"));
        cluster.Join(0, 1);
        Assert.That(cluster.Etcdctl([1], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
    }

    [Test]
    [RetryOnTakenPort]
    public void Cluster_WithAnotherToken_TakesTheAddressesOneByOne()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(2));
        cluster.Etcdctl([0], "put", "k", "old").RequireSuccess();
        for (int member = 0; member < 2; member++)
        {
            cluster.Kill(member);
            cluster.Empty(member);
            cluster.Launch(member, "--initial-cluster-token", "new");
            cluster.WaitForLine(member, member == 0 ? "waiting for a healthy majority" : "starting local member");
        }

        cluster.WaitUntilReady(0);
        Assert.That(cluster.Etcdctl([0], "get", "k").RequireSuccess(), Is.Empty);
    }

    /// <summary>Only its log has the moves then, and its new URL gives the ID of the member that has left it.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Member_ThatTakesAnothersFormerUrl_StartsAfterACrash()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(4);
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(peers[..3]);
        void Move(int member, string peer)
        {
            string url = $"http://{peer}";
            cluster.Persist(member, "member", "update", cluster.IdOf(0, member), "--peer-urls", url).RequireSuccess();
            cluster.Kill(member);
            cluster.Start(member, "--listen-peer-urls", url, "--initial-advertise-peer-urls", url);
        }

        Move(1, peers[3]);
        Move(2, peers[1]);
        cluster.Persist(2, "put", "k", "v").RequireSuccess();
    }

    /// <summary>It would vote in the other's name, perhaps while the other runs.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Member_WithTheDirectoryOfAnother_DoesNotStart()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        cluster.Stop(1);
        cluster.Stop(2);
        string own = cluster.DirectoryOf(1);
        string others = cluster.DirectoryOf(2);
        Directory.Move(own, $"{own}.own");
        Directory.Move(others, own);
        ProcessResult refused = cluster.StartExpectingExit(1);
        Assert.That(refused.ExitCode, Is.EqualTo(1));
        Assert.That(refused.Errors, Does.Contain("is the directory of member m2").And.Contain("those of member m1"));
        Directory.Move(own, others);
        Directory.Move($"{own}.own", own);
        cluster.Start(1);
        cluster.Start(2);
        Assert.That(cluster.Etcdctl([2], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
    }

    [Test]
    [RetryOnTakenPort]
    public void Learner_IsPromoted_ServesEverythingAfterwards()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartFirst(ClusterProcesses.FreeEndpoints(2));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        cluster.Join(0, 1, "--learner");
        Assert.That(cluster.Etcdctl([1], "get", "k").Errors, Does.Contain("etcdserver: rpc not supported for learner"));
        Assert.That(cluster.Etcdctl([1], "put", "k", "w").Errors, Does.Contain("rpc not supported for learner"));
        Assert.That(
            cluster.Etcdctl([1], "get", "k", "--consistency", "s", "--print-value-only").Output.Trim(),
            Is.EqualTo("v"));
        Assert.That(cluster.Etcdctl([1], "endpoint", "status").Output, Does.Contain(", false, true, "));
        // A client that knows both asks the other member when the learner refuses; it begins with either.
        for (int count = 0; count < 6; count++)
        {
            cluster.Etcdctl("put", "k", "v").RequireSuccess();
        }

        cluster.Persist(0, "member", "promote", cluster.IdOf(0, 1));
        cluster.Etcdctl([1], "put", "k", "w").RequireSuccess();
        Assert.That(cluster.Etcdctl([1], "endpoint", "status").Output, Does.Contain(", false, false, "));
    }

    [Test]
    [RetryOnTakenPort]
    public void Quorum_Lost_IsReplacedByANewClusterOfWhoIsLeft()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        for (int member = 0; member < 3; member++)
        {
            cluster.Kill(member);
        }

        cluster.Start(0, "--force-new-cluster");
        Assert.That(cluster.Etcdctl([0], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
        Assert.That(cluster.Etcdctl([0], "member", "list").Output.Trim().Split('\n'), Has.Length.EqualTo(1));
        ProcessResult lost = cluster.StartExpectingExit(1);
        Assert.That(lost.Errors, Does.Contain(RemovedText));
        cluster.Join(0, 1);
        Assert.That(cluster.Etcdctl([1], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("v"));
    }

    [Test]
    public void Backup_RestoredByEachMember_IsACluster()
    {
        string backup = Path.Combine(Directory.CreateTempSubdirectory("keelson-backup-").FullName, "b.db");
        using (ClusterProcesses before = ClusterProcesses.StartFirst(ClusterProcesses.FreeEndpoints(1)))
        {
            before.Etcdctl("put", "k", "v").RequireSuccess();
            before.Etcdctl("snapshot", "save", backup).RequireSuccess();
        }

        using ClusterProcesses cluster = ClusterProcesses.StartRestored(ClusterProcesses.FreeEndpoints(3), backup);
        cluster.Etcdctl([1], "put", "k", "w").RequireSuccess();
        ProcessResult old = cluster.Etcdctl([2], "get", "k", "--rev", "2", "--print-value-only");
        Assert.That(old.Output.Trim(), Is.EqualTo("v"));
        // Each hashes what it has applied; a linearizable read waits until that is the put.
        cluster.Etcdctl([0], "get", "k").RequireSuccess();
        Assert.That(Hashes(cluster).Distinct().Count(), Is.EqualTo(1));
        Directory.Delete(Path.GetDirectoryName(backup)!, recursive: true);
    }

    /// <summary>With etcd, a second member that was added must start before the cluster can write again.</summary>
    [Test]
    public void Member_AddedAndNeverStarted_CostsNothing()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartFirst(ClusterProcesses.FreeEndpoints(2));
        cluster.Etcdctl([0], "member", "add", "m1", "--peer-urls", "http://127.0.0.1:1").RequireSuccess();
        cluster.Etcdctl([0], "put", "k", "v").RequireSuccess();
        cluster.Etcdctl([0], "member", "remove", IdOfUnstarted(cluster)).RequireSuccess();
    }

    private static IEnumerable<string> Hashes(ClusterProcesses cluster) =>
        cluster.Etcdctl("endpoint", "hashkv").Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(',')[1]);

    private static string IdOfUnstarted(ClusterProcesses cluster) => cluster.Etcdctl([0], "member", "list").Output
        .Split('\n').Single(line => line.Contains("unstarted", StringComparison.Ordinal)).Split(',')[0];
}
