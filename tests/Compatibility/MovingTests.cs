using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>Goal: the commands of docs/operations/moving.md lead from a real etcd to the store, and back.</summary>
public sealed partial class MovingTests
{
    private const string OldAddress = "http://10.0.0.1:2379";
    private const string NewAddress = "http://10.0.0.2:2379";
    private const string DataDirectory = "/var/lib/keelson";
    private const string EndOfMirror = "^C";

    /// <summary>"keelson/mirror" in base64.</summary>
    private const string MirrorsKey = "a2VlbHNvbi9taXJyb3";

    private readonly List<string> _outputs = [];

    [Test]
    public void Page_StepByStep_MovesThereAndBack()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var store = new StoreProcess();
        etcd.Etcdctl("put", "kept", "1").RequireSuccess();
        etcd.Etcdctl("put", "gone", "1").RequireSuccess();
        string lease = etcd.Etcdctl("lease", "grant", "600").RequireSuccess().Split(' ')[1];
        etcd.Etcdctl("put", "leased", "1", $"--lease={lease}").RequireSuccess();

        int mirrors = 0;
        RunningCommand? mirror = null;
        foreach (string line in Commands())
        {
            string command = line.Replace(OldAddress, etcd.ClientUrl, StringComparison.Ordinal)
                .Replace(NewAddress, store.ClientUrl, StringComparison.Ordinal)
                .Replace(DataDirectory, store.DataDirectory, StringComparison.Ordinal);
            string[] words = command.Split(' ');
            if (line == EndOfMirror)
            {
                ChangeAndEnd(mirror!, mirrors == 1 ? etcd : store, mirrors == 1 ? store : etcd, mirrors);
            }
            else if (words[..2] is ["keelson", "store"])
            {
                store.Start();
            }
            else if (words[..2] is ["keelson", "mirror"])
            {
                mirrors++;
                mirror?.Dispose();
                words[Array.IndexOf(words, "--rev") + 1] = LastRevision();
                mirror = RunningCommand.Start(PeerPrograms.Keelson(words[1..]));
            }
            else
            {
                string[] program = words[0] == "keelson"
                    ? PeerPrograms.Keelson(words[1..])
                    : [PeerPrograms.Etcdctl, .. words[1..]];
                _outputs.Add(RunningCommand.Run(program[0], program[1..]).RequireSuccess());
            }
        }

        mirror?.Dispose();
        Assert.That(mirrors, Is.EqualTo(2));
        Assert.That(store.Etcdctl("get", "", "--prefix", "--keys-only").RequireSuccess(), Does.Not.Contain("keelson/"));
    }

    [Test]
    public void DataDirectory_IsImported_WhenItsEtcdHasStopped()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using var store = new StoreProcess();
        etcd.Etcdctl("put", "a", "1").RequireSuccess();
        string[] expected = Content(etcd);
        string[] import = ["import", etcd.DataDirectory, "--data-dir", store.DataDirectory];
        Assert.That(KeelsonTool.Run(import).Errors, Does.Contain("etcd still runs on"));
        etcd.Stop();
        KeelsonTool.Run(import).RequireSuccess();
        store.Start();
        Assert.That(Content(store), Is.EqualTo(expected));
    }

    [Test]
    public void Mirror_OfAnEtcdWithUsers_GoesOnAfterABrokenConnection()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        etcd.Etcdctl("user", "add", "root:secret").RequireSuccess();
        etcd.Etcdctl("user", "grant-role", "root", "root").RequireSuccess();
        etcd.Etcdctl("auth", "enable").RequireSuccess();
        using var link = new BreakableLink(IPEndPoint.Parse(etcd.Endpoint));
        string[] flags = ["mirror", "--endpoints", $"{link.EndPoint}", store.Endpoint];
        Assert.That(KeelsonTool.Run(flags).Errors, Does.Contain("user name is empty; it asks for a user"));

        using RunningCommand mirror = RunningCommand.Start(PeerPrograms.Keelson([.. flags, "--user", "root:secret"]));
        Assert.That(mirror.WaitForErrors("following: "));
        link.Break();
        etcd.Etcdctl("put", "a", "1", "--user", "root:secret").RequireSuccess();
        Assert.That(mirror.WaitForErrors("trying again"));
        link.Repair();
        Assert.That(() => store.Etcdctl("get", "a").Output, Is.EqualTo("a\n1\n").After(20_000, 100));
    }

    /// <summary>Writes to the source in every way, ends the mirror and compares both sides.</summary>
    private void ChangeAndEnd(RunningCommand mirror, ServerProcess from, ServerProcess to, int round)
    {
        from.Etcdctl("put", "kept", $"changed {round}").RequireSuccess();
        from.Etcdctl("put", $"added {round}", "1").RequireSuccess();
        from.Etcdctl(["txn"], "\nput x 1\nput y 2\n\n\n").RequireSuccess();
        from.Etcdctl("del", "x", "z").RequireSuccess();
        string granted = from.Etcdctl("lease", "grant", "500").RequireSuccess().Split(' ')[1];
        from.Etcdctl("put", $"leased {round}", "1", $"--lease={granted}").RequireSuccess();
        // Before that it may not handle signals yet.
        Assert.That(mirror.WaitForErrors("following: "), () => mirror.Errors);
        mirror.Terminate();
        _outputs.Add(mirror.WaitForEnd().RequireSuccess());
        Assert.That(Content(to), Is.EqualTo(Content(from)), () => mirror.Errors);
        Assert.That(
            to.Etcdctl("lease", "timetolive", granted).RequireSuccess(), Does.Contain("granted with TTL(500s)"));
    }

    /// <summary>Every key with its value, lease, version and revisions.</summary>
    private static string[] Content(ServerProcess server)
    {
        string json = server.Etcdctl("get", "", "--prefix", "-w", "json").RequireSuccess();
        return
        [
            .. JsonDocument.Parse(json).RootElement.GetProperty("kvs").EnumerateArray()
                .Select(static pair => pair.GetRawText())
                .Where(static pair => !pair.Contains(MirrorsKey, StringComparison.Ordinal)),
        ];
    }

    /// <summary>The revision that the program last told to go on from.</summary>
    private string LastRevision() => Revision().Matches(_outputs[^1])[^1].Groups[1].Value;

    /// <summary>What a reader types, in order.</summary>
    private static IEnumerable<string> Commands() =>
        File.ReadLines(Path.Combine(PeerPrograms.Root, "docs/operations/moving.md"))
            .Where(static line => line.StartsWith("$ ", StringComparison.Ordinal) || line == EndOfMirror)
            .Select(static line => line.StartsWith("$ ", StringComparison.Ordinal) ? line[2..] : line);

    [GeneratedRegex(@"--rev (\d+)")]
    private static partial Regex Revision();
}
