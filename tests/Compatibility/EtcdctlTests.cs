using Keelson.Compatibility.Processes;
using Keelson.Compatibility.Transcripts;

namespace Keelson.Compatibility;

/// <summary>
/// Runs scripts (testdata/*.txt) with the real etcdctl. Output, errors and exit codes must be those that a fresh real
/// etcd gave.
/// </summary>
[Parallelizable(ParallelScope.Children)]
[Category("System")]
public sealed class EtcdctlTests
{
    // Without certificate-users.txt, which needs certificates.
    private static readonly string[] Scripts =
    [
        "keys.txt", "ranges.txt", "transactions.txt", "transaction-bounds.txt", "history.txt", "history-zero.txt",
        "leases.txt", "watches.txt", "maintenance.txt", "cluster.txt", "members.txt", "flags.txt",
        "locks.txt", "users.txt",
    ];

    /// <summary>These have all that differs between two equal servers: ids, times, sizes, places.</summary>
    private static IEnumerable<string> PlayedOnEtcd =>
        ScriptFile.IsRecording ? Scripts : ["leases.txt", "members.txt", "maintenance.txt"];

    [TestCaseSource(nameof(Scripts))]
    public void Script_OnOurServer_ShowsWhatEtcdShowed(string script)
    {
        using StoreProcess store = StoreProcess.StartNew("--bcrypt-cost=4");

        Assert.That(ScriptRun.Play(script, store), Is.EqualTo(ScriptFile.Read(script)));
    }

    // Goal: the recordings are etcd's, and the normalizer removes exactly what differs between equal servers.
    [TestCaseSource(nameof(PlayedOnEtcd))]
    public void Script_OnRealEtcd_ShowsWhatWasRecorded(string script)
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();

        ScriptFile.Check(script, ScriptRun.Play(script, etcd));
    }

    // Goal: the comparison can fail. One additional write must show.
    [Test]
    public void Script_OnAServerWithOtherContent_ShowsIt()
    {
        using StoreProcess other = StoreProcess.StartNew();
        other.Etcdctl("put", "canary", "sings").RequireSuccess();

        Assert.That(ScriptRun.Play("history-zero.txt", other), Is.Not.EqualTo(ScriptFile.Read("history-zero.txt")));
    }

    // Goal: etcdctl of Debian 12 works. It sends its whole endpoint as the request's :authority.
    [Test]
    public void OldEtcdctl_WithAUrlAsEndpoint_IsServed()
    {
        using StoreProcess store = StoreProcess.StartNew();
        string[][] commands =
        [
            ["put", "a", "b"], ["endpoint", "status"], ["endpoint", "hashkv"], ["endpoint", "health"],
            ["alarm", "list"], ["defrag"], ["member", "list"], ["get", "a"],
        ];
        foreach (string[] command in commands)
        {
            RunningCommand.Run(
                PeerPrograms.OldEtcdctl, ["--endpoints", store.ClientUrl, .. command], "",
                new Dictionary<string, string>()).RequireSuccess();
        }
    }
}
