using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Three members as processes, seen through etcdctl.</summary>
public sealed partial class ClusterTests
{
    /// <summary>Ids are derived from URLs and token, so equal flags must give the same ids as etcd's.</summary>
    [Test]
    [RetryOnTakenPort]
    public void Members_OfTheSameFlags_AreThoseOfEtcd()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(3);
        string[] ours;
        string[] theirs;
        using (ClusterProcesses keelson = ClusterProcesses.StartKeelson(peers))
        {
            ours = Describe(keelson);
        }

        // A start that loses a port chooses other peers, and so other ids. The message repeats the whole test then.
        string[] peersOfEtcd = [.. peers];
        using (ClusterProcesses etcd = ClusterProcesses.StartEtcd(peersOfEtcd))
        {
            Assert.That(peersOfEtcd, Is.EqualTo(peers), "etcd found an address already in use");
            theirs = Describe(etcd);
        }

        Assert.That(ours, Is.EqualTo(theirs));
    }

    [Test]
    [RetryOnTakenPort]
    public void Start_WhenAnotherProgramTookAPort_ChoosesAgain()
    {
        string[] peers = ClusterProcesses.FreeEndpoints(2);
        string taken = peers[1];
        using var other = new TcpListener(IPEndPoint.Parse(taken));
        other.Start();
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(peers);
        Assert.That(cluster.Etcdctl("member", "list").Output, Does.Contain(peers[1]).And.Not.Contain(taken));
    }

    [Test]
    [RetryOnTakenPort]
    [Category("System")]
    public void Cluster_LeaderKilledUnderPuts_LosesNoneAndTakesItBack()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        int leader = cluster.FindLeader();
        int[] others = [.. Enumerable.Range(0, 3).Where(member => member != leader)];
        cluster.Etcdctl("put", "k", "0").RequireSuccess();
        Task killing = Task.Run(() => cluster.Kill(leader));
        for (int number = 1; number <= 10; number++)
        {
            cluster.Etcdctl([others[number % 2]], "put", "k", $"{number}").RequireSuccess();
        }

        killing.GetAwaiter().GetResult();
        ProcessResult read = cluster.Etcdctl([others[0]], "get", "k", "-w", "json");
        Assert.That(read.Output, Does.Contain("\"version\":11"), "each put happened once");
        cluster.Start(leader);
        Assert.That(
            cluster.Etcdctl([leader], "get", "k", "--print-value-only").Output.Trim(), Is.EqualTo("10"));
        Assert.That(cluster.Hashes().Distinct().Count(), Is.EqualTo(1));
    }

    [Test]
    [RetryOnTakenPort]
    public void Member_WhoseDiskDamagedTheHistory_IsRepairedAfterACheck([Values] bool checksAtStart)
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(
            ClusterProcesses.FreeEndpoints(3), ["--corrupt-check-time", "500ms"]);
        const string Value = "a value that nobody reads";
        cluster.Etcdctl("put", "a", Value).RequireSuccess();
        cluster.Etcdctl("put", "a", "a newer one").RequireSuccess();
        int damaged = (cluster.FindLeader() + 1) % 3;
        cluster.Stop(damaged);
        string file = Directory.GetFiles(cluster.DirectoryOf(damaged), "history-*").Order().First();
        byte[] bytes = File.ReadAllBytes(file);
        bytes[StoredFile.Find(bytes, Encoding.ASCII.GetBytes(Value))] ^= 1;
        File.WriteAllBytes(file, bytes);

        cluster.Start(damaged, checksAtStart ? ["--initial-corrupt-check"] : []);

        Assert.That(() => Path.Combine(cluster.DirectoryOf(damaged), "repairs"), Does.Exist.After(15_000, 200));
        Assert.That(
            () => cluster.Etcdctl([damaged], "get", "a", "--rev=2").Output, Does.Contain(Value).After(15_000, 200));
        Assert.That(cluster.Etcdctl([damaged], "alarm", "list").Output, Is.Empty);
    }

    [Test]
    [RetryOnTakenPort]
    public void Cluster_EachMemberRestartedInTurn_StaysUp()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        for (int member = 0; member < 3; member++)
        {
            Assert.That(cluster.Stop(member).ExitCode, Is.Zero);
            int[] others = [.. Enumerable.Range(0, 3).Where(each => each != member)];
            cluster.Etcdctl([others[0]], "put", $"k{member}", "v").RequireSuccess();
            cluster.Etcdctl([others[1]], "get", $"k{member}").RequireSuccess();
            cluster.Start(member);
        }

        ProcessResult health = cluster.Etcdctl("endpoint", "health");
        Assert.That(health.ExitCode, Is.Zero, health.Errors);
        ProcessResult all = cluster.Etcdctl([2], "get", "k", "--prefix", "--keys-only");
        Assert.That(all.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(3));
    }

    [Test]
    public void Leader_Moved_IsTheOtherAtOnce()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        int leader = cluster.FindLeader();
        string[] members = cluster.Etcdctl("member", "list").Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        int next = (leader + 1) % 3;
        string target = members.Single(line => line.Contains(cluster.Endpoints[next], StringComparison.Ordinal))
            .Split(',')[0];
        ProcessResult moved = cluster.Etcdctl("move-leader", target);
        Assert.That(moved.ExitCode, Is.Zero, moved.Errors);
        Assert.That(cluster.FindLeader(), Is.EqualTo(next));
        ProcessResult refused = cluster.Etcdctl([leader], "move-leader", target);
        Assert.That(refused.Errors, Does.Contain("no leader endpoint given"));
    }

    [Test]
    public void Member_WithoutAQuorum_ServesOldReadsOnly()
    {
        using ClusterProcesses cluster = ClusterProcesses.StartKeelson(ClusterProcesses.FreeEndpoints(3));
        cluster.Etcdctl("put", "k", "v").RequireSuccess();
        cluster.Etcdctl([0], "get", "k").RequireSuccess();
        cluster.Kill(1);
        cluster.Kill(2);
        ProcessResult old = cluster.Etcdctl([0], "get", "k", "--consistency", "s", "--print-value-only");
        Assert.That(old.Output.Trim(), Is.EqualTo("v"));
        ProcessResult read = cluster.Etcdctl([0], "get", "k", "--command-timeout", "2s");
        Assert.That(read.ExitCode, Is.Not.Zero, "nobody can say that it is not old");
        ProcessResult put = cluster.Etcdctl([0], "put", "k", "w", "--command-timeout", "2s");
        Assert.That(put.ExitCode, Is.Not.Zero);
        Assert.That(cluster.Etcdctl([0], "endpoint", "health", "--command-timeout", "2s").ExitCode, Is.Not.Zero);
    }

    // Without the client URLs, which differ.
    private static string[] Describe(ClusterProcesses cluster) =>
    [
        .. cluster.Etcdctl("member", "list").Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => string.Join(',', line.Split(',').Where((_, column) => column != 4))),
        ClusterId().Match(cluster.Etcdctl([0], "get", "none", "-w", "json").Output).Value,
    ];

    [GeneratedRegex("\"cluster_id\":[0-9]+")]
    private static partial Regex ClusterId();
}
