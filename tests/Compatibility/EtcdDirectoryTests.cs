using System.Text.Json.Nodes;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Goal: whoever replaces etcd's program and starts it again has the same data, members and users.</summary>
public sealed class EtcdDirectoryTests
{
    private const string Root = "--user=root:secret";

    private static string[] Ours => PeerPrograms.Keelson("store");

    [Test]
    [RetryOnTakenPort]
    public void Member_ThatWasKilled_GoesOnWithWhatOnlyItsLogHad()
    {
        using ClusterProcesses cluster = StartOne();
        Run(cluster, "put old 1", "put gone 1");
        cluster.Stop(0);
        string database = Path.Combine(cluster.DirectoryOf(0), "member/snap/db");
        byte[] early = File.ReadAllBytes(database);
        cluster.Start(0);
        string lease = cluster.Etcdctl("lease", "grant", "600").RequireSuccess().Split(' ')[1];
        Run(
            cluster, $"put leased 1 --lease={lease}", "del gone", "compact 3", "user add root:secret",
            "user add ann:hers", "role add own", "role grant-permission own readwrite ann", "user grant-role ann own",
            "auth enable", "put ann 1 --user=ann:hers");
        Assert.That(cluster.Etcdctl("put", "old", "refused", "--user=ann:hers").Errors, Does.Contain("denied"));
        string expected = Content(cluster, Root);
        cluster.Kill(0);
        // As if the crash had come before etcd wrote any of this to its database.
        File.WriteAllBytes(database, early);

        cluster.Program = Ours;
        cluster.Start(0);
        cluster.WaitForLine(0, "took over etcd's data");
        Assert.That(Content(cluster, Root), Is.EqualTo(expected));
        Assert.That(cluster.Etcdctl("get", "old", "--rev=2", Root).Errors, Does.Contain("compacted"));
        Run(cluster, "put ann 2 --user=ann:hers");
        Assert.That(cluster.Etcdctl("get", "old", "--user=ann:hers").Errors, Does.Contain("denied"));
        Assert.That(File.ReadAllBytes(database), Is.EqualTo(early));
    }

    [Test]
    [RetryOnTakenPort]
    public void Members_ReplacedOneByOne_GoOnWithTheNewestData()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartEtcd(ClusterProcesses.FreeEndpoints(3));
        string members = cluster.Etcdctl("member", "list").RequireSuccess();
        cluster.Stop(0);
        cluster.Program = Ours;
        cluster.Launch(0);
        cluster.WaitForLine(0, "waiting until every member of etcd is replaced");
        cluster.Etcdctl([1], "put", "late", "1").RequireSuccess();
        cluster.Kill(1);
        cluster.Kill(2);
        cluster.Launch(1);
        cluster.Start(2);
        cluster.WaitUntilReady(0);
        cluster.WaitUntilReady(1);
        Assert.That(cluster.Etcdctl([0], "get", "late").RequireSuccess(), Is.EqualTo("late\n1\n"));
        Assert.That(cluster.Etcdctl([0], "member", "list").RequireSuccess(), Is.EqualTo(members));

        // The others have a vote: they go on without the one that began.
        int leader = cluster.FindLeader();
        cluster.Stop(leader);
        cluster.Etcdctl([(leader + 1) % 3], "put", "later", "1").RequireSuccess();
    }

    [Test]
    [RetryOnTakenPort]
    public void Directory_InWhichEtcdRanAgain_IsRefusedUntilOneOfTheTwoGoes()
    {
        using ClusterProcesses cluster = StartOne();
        string[] etcd = cluster.Program;
        foreach ((string[] program, string value) in new[] { (Ours, "1"), (Ours, "2"), (etcd, "3") })
        {
            cluster.Stop(0);
            cluster.Program = program;
            cluster.Start(0);
            Run(cluster, $"put key {value}");
        }

        cluster.Stop(0);
        cluster.Program = Ours;
        Assert.That(cluster.StartExpectingExit(0).Errors, Does.Contain("an etcd that has run there since"));
        Directory.Delete(Path.Combine(cluster.DirectoryOf(0), "member"), recursive: true);
        cluster.Start(0);
        Assert.That(cluster.Etcdctl("get", "key").RequireSuccess(), Is.EqualTo("key\n2\n"));
    }

    [TestCase("--snapshot-count=100000")]
    [TestCase("--snapshot-count=1")]
    [RetryOnTakenPort]
    public async Task Keys_OfTheV2Api_AreLeftBehindOnlyOnDemand(string snapshots)
    {
        using ClusterProcesses cluster = StartOne("--enable-v2", snapshots);
        using var http = new HttpClient();
        using var form = new FormUrlEncodedContent([new("value", "1")]);
        (await http.PutAsync(new Uri($"http://{cluster.Endpoints[0]}/v2/keys/a"), form)).EnsureSuccessStatusCode();
        Run(cluster, "put a 1", "put a 2");
        cluster.Stop(0);
        cluster.Program = Ours;
        Assert.That(cluster.StartExpectingExit(0).Errors, Does.Contain("has keys of the v2 API"));
        cluster.Start(0, "--v2-deprecation=write-only-drop-data");
    }

    [Test]
    [RetryOnTakenPort]
    public void Directory_ThatEtcdutlRestoredWithALogApart_IsTakenOver_AlsoAfterAnInterruption()
    {
        using ClusterProcesses cluster = StartOne();
        string data = cluster.DirectoryOf(0);
        Run(cluster, "put a 1", $"snapshot save {data}.db");
        cluster.Kill(0);
        cluster.Empty(0);
        RunningCommand.Run(
            PeerPrograms.Etcdutl,
            ["snapshot", "restore", $"{data}.db", "--data-dir", data, "--wal-dir", $"{data}.wal"]).RequireSuccess();
        File.WriteAllText(Path.Combine(data, "etcd-files"), "begun\n1\n");
        File.WriteAllText(Path.Combine(data, "root-0"), "half written");
        File.WriteAllText(Path.Combine(data, "history-notes.txt"), "mine");
        cluster.Program = Ours;
        Assert.That(cluster.StartExpectingExit(0).Errors, Does.Contain("name its directory with --wal-dir"));
        cluster.Start(0, "--wal-dir", $"{data}.wal");
        Assert.That(Path.Combine(data, "history-notes.txt"), Does.Exist);
        Assert.That(cluster.Etcdctl("get", "a").RequireSuccess(), Is.EqualTo("a\n1\n"));
    }

    [Test]
    [RetryOnTakenPort]
    public void FencingTokens_AfterRestoresByEtcdutl_KeepRising()
    {
        using ClusterProcesses cluster = StartOne();
        string data = cluster.DirectoryOf(0);
        long TakeToken() => long.Parse(
            cluster.Etcdctl("lock", "name", "printenv", "ETCD_LOCK_REV").RequireSuccess(),
            CultureInfo.InvariantCulture);

        Run(cluster, $"snapshot save {data}.db");
        List<long> tokens = [TakeToken(), TakeToken()];
        cluster.Program = Ours;
        for (int restores = 0; restores < 2; restores++)
        {
            cluster.Kill(0);
            cluster.Empty(0);
            RunningCommand.Run(PeerPrograms.Etcdutl, ["snapshot", "restore", $"{data}.db", "--data-dir", data])
                .RequireSuccess();
            cluster.Start(0);
            tokens.Add(TakeToken());
        }

        Assert.That(tokens, Is.Ordered.And.Unique);
    }

    [Test]
    [RetryOnTakenPort]
    public void Survivor_BesideAForcedMember_SaysHowToJoin_AndDoes()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(3);
        using ClusterProcesses cluster = ClusterProcesses.StartEtcd(peers);
        cluster.Etcdctl([0], "put", "a", "1").RequireSuccess();
        Array.ForEach([0, 1, 2], cluster.Kill);
        cluster.Program = Ours;
        cluster.Start(0, "--force-new-cluster");
        cluster.Launch(1);
        cluster.WaitForLine(1, "run `keelson store rejoin`");
        cluster.Kill(1);

        RunningCommand.Run(Ours[0], [.. Ours[1..], "rejoin", cluster.DirectoryOf(1)]).RequireSuccess();
        cluster.Start(1, $"--initial-cluster=m1=http://{peers[1]}");
        cluster.Stop(1);
        cluster.Start(1);

        Assert.That(cluster.Etcdctl([1], "get", "a").RequireSuccess(), Is.EqualTo("a\n1\n"));
    }

    [Test]
    [RetryOnTakenPort]
    public void Member_SetBackToEtcdsFiles_IsReplaced_AlsoIfTheOthersHaveNewIds()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartEtcd(ClusterProcesses.FreeEndpoints(3));
        Array.ForEach([0, 1, 2], cluster.Kill);
        cluster.Program = Ours;
        Array.ForEach([0, 1, 2], index => cluster.Launch(index));
        Array.ForEach([0, 1, 2], cluster.WaitUntilReady);
        foreach (int index in (int[])[0, 1, 2])
        {
            string data = cluster.DirectoryOf(index);
            cluster.Stop(index);
            Directory.Move($"{data}/member", $"{data}.member");
            cluster.Empty(index);
            if (index == 2)
            {
                Directory.CreateDirectory(data);
                Directory.Move($"{data}.member", $"{data}/member");
            }

            cluster.Start(index);
            cluster.Etcdctl([index], "put", "a", $"{index}").RequireSuccess();
        }

        cluster.Stop(2);
        cluster.Start(2);
        Assert.That(cluster.Etcdctl([2], "get", "a").RequireSuccess(), Is.EqualTo("a\n2\n"));
    }

    /// <summary>Its log has term 1, like one that etcdutl has written.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Founder_ThatSawNoElection_DoesNotHoldUpTheTakeover()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartEtcd(ClusterProcesses.FreeEndpoints(3));
        Array.ForEach([0, 1, 2], cluster.Kill);
        Array.ForEach([0, 1, 2], cluster.Empty);
        cluster.Launch(2);
        cluster.WaitForLine(2, "is starting a new election");
        cluster.Kill(2);
        cluster.Launch(0);
        cluster.Start(1);
        cluster.Etcdctl([1], "put", "a", "1").RequireSuccess();
        Array.ForEach([0, 1], cluster.Kill);

        cluster.Program = Ours;
        Array.ForEach([0, 1, 2], index => cluster.Launch(index));

        cluster.WaitUntilReady(2);
        Assert.That(cluster.Etcdctl([2], "get", "a").RequireSuccess(), Is.EqualTo("a\n1\n"));
    }

    [Test]
    [RetryOnTakenPort]
    public void Member_ThatMissedARestoreByEtcdutl_DoesNotUndoIt()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(3);
        using ClusterProcesses cluster = ClusterProcesses.StartEtcd(peers);
        string backup = $"{cluster.DirectoryOf(0)}.db";
        cluster.Etcdctl([0], "snapshot", "save", backup).RequireSuccess();
        cluster.Etcdctl([0], "put", "mistake", "1").RequireSuccess();
        Array.ForEach([0, 1, 2], cluster.Kill);
        cluster.Program = Ours;
        Array.ForEach([0, 1], Restore);

        cluster.Launch(2);
        cluster.WaitForLine(2, "etcdutl has restored another member and not this one");
        cluster.Kill(2);
        Restore(2);

        cluster.WaitUntilReady(2);
        Assert.That(cluster.Etcdctl([2], "get", "mistake").RequireSuccess(), Is.Empty);

        void Restore(int index)
        {
            cluster.Empty(index);
            RunningCommand.Run(
                PeerPrograms.Etcdutl,
                [
                    "snapshot", "restore", backup, $"--data-dir={cluster.DirectoryOf(index)}", $"--name=m{index}",
                    $"--initial-advertise-peer-urls=http://{peers[index]}",
                    $"--initial-cluster={string.Join(',', peers.Select(static (url, at) => $"m{at}=http://{url}"))}",
                ]).RequireSuccess();
            cluster.Launch(index);
        }
    }

    [Test]
    [RetryOnTakenPort]
    public void Member_ThatEtcdutlRestored_SaysHowToStartWithoutAnother()
    {
        using ClusterProcesses cluster = StartOne();
        string data = cluster.DirectoryOf(0);
        Run(cluster, $"snapshot save {data}.db");
        cluster.Kill(0);
        cluster.Empty(0);
        string members = $"default=http://localhost:2380,lost=http://127.0.0.1:{LoopbackPort.FindFree()}";
        RunningCommand.Run(
            PeerPrograms.Etcdutl,
            ["snapshot", "restore", $"{data}.db", "--data-dir", data, "--initial-cluster", members]).RequireSuccess();
        cluster.Program = Ours;
        cluster.Launch(0);
        cluster.WaitForLine(0, "restore each with `keelson store snapshot restore` instead");
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Downgrade_OfOneMember_LeavesFilesOnWhichEtcdStarts([Values] bool isLogApart)
    {
        using ClusterProcesses cluster = StartOne();
        string[] etcd = cluster.Program;
        string[] flags = isLogApart ? ["--wal-dir", $"{cluster.DirectoryOf(0)}.wal"] : [];
        cluster.Stop(0);
        cluster.Program = Ours;
        cluster.Start(0, flags);
        using var http = new HttpClient();
        var call = new Uri($"http://{cluster.Endpoints[0]}/v3/maintenance/downgrade");
        using var enable = new StringContent("""{"action":"ENABLE","version":"3.5"}""");
        (await http.PostAsync(call, enable)).EnsureSuccessStatusCode();

        // What the first stop leaves is old after the second start.
        cluster.Stop(0);
        cluster.Start(0, flags);
        Run(cluster, "put a 1", "put a 2");
        string expected = Content(cluster);
        Assert.That(cluster.Stop(0).Errors, Does.Contain("ready to downgrade"));
        cluster.Program = etcd;
        cluster.Start(0, flags);
        Assert.That(Content(cluster), Is.EqualTo(expected));
        Run(cluster, "put a 3");
        cluster.Stop(0);
        cluster.Start(0, flags);
        Assert.That(cluster.Etcdctl("get", "a").RequireSuccess(), Is.EqualTo("a\n3\n"));
    }

    private static ClusterProcesses StartOne(params string[] flags) => ClusterProcesses.StartEtcd(
        ClusterProcesses.FreeEndpoints(1),
        ["--heartbeat-interval=10", "--election-timeout=50", "--bcrypt-cost=4", .. flags]);

    private static void Run(ClusterProcesses cluster, params string[] commands) =>
        Array.ForEach(commands, command => cluster.Etcdctl(command.Split(' ')).RequireSuccess());

    /// <summary>All keys with their revisions and leases, and the ids of cluster and member.</summary>
    private static string Content(ClusterProcesses cluster, params string[] flags)
    {
        string json = cluster.Etcdctl(["get", "", "--prefix", "-w=json", .. flags]).RequireSuccess();
        JsonNode response = JsonNode.Parse(json)!;
        response["header"]!.AsObject().Remove("raft_term");
        return response.ToJsonString();
    }
}
