using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Goal: store members of the latest release and of the current code work in one cluster.</summary>
[Category("System")]
public sealed class MixedReleaseTests
{
    private const string InstalledSnapshot = "installed the state of another member";

    private static readonly int[] Members = [0, 1, 2];

    private readonly SortedDictionary<string, string> _acknowledged = new(StringComparer.Ordinal);

    [Test]
    [RetryOnTakenPort]
    public void EachRelease_AsTheLeader_ReplicatesWrites_AndSendsItsSnapshotToTheOther()
    {
        _acknowledged.Clear();
        string release = ReleasePrograms.ProvideLatest();
        // On a busy machine, the default timeout could let another member take the lead.
        string[] store = ["store", "--election-timeout", "5000"];
        (string[] released, string[] current) = ([release, .. store], PeerPrograms.Keelson(store));
        using ClusterProcesses cluster = StartRestored(release);
        string lease = cluster.Etcdctl("lease", "grant", "3600").RequireSuccess().Split()[1];
        Put(cluster, 0, "leased", "--lease", lease);

        cluster.Stop(1).RequireSuccess();
        cluster.Program = current;
        cluster.Start(1);
        LeadAndReplace(cluster, leader: 0, replaced: 2, current);
        LeadAndReplace(cluster, leader: 1, replaced: 0, released);

        // Only the snapshots have told the two new members which key belongs to the lease.
        cluster.Etcdctl("lease", "revoke", lease).RequireSuccess();
        _acknowledged.Remove("leased");
        RequireSameData(cluster);
    }

    /// <summary>The log of a restored cluster begins after its first keys, so a new member needs a snapshot.</summary>
    private ClusterProcesses StartRestored(string release)
    {
        using ClusterProcesses origin = ClusterProcesses.StartProgram(ClusterProcesses.FreeEndpoints(1), [release]);
        string backup = origin.DirectoryOf(0) + ".db";
        Put(origin, 0, "restored");
        origin.Etcdctl("snapshot", "save", backup).RequireSuccess();
        return ClusterProcesses.StartRestored(ClusterProcesses.FreeEndpoints(Members.Length), backup, [release]);
    }

    /// <param name="program">The words that start the new member, which has an empty disk.</param>
    private void LeadAndReplace(ClusterProcesses cluster, int leader, int replaced, string[] program)
    {
        cluster.Etcdctl("move-leader", cluster.IdOf(leader, leader)).RequireSuccess();
        Array.ForEach(Members, member => Put(cluster, member, $"led-by-{leader}/before/through-{member}"));
        cluster.Persist(leader, "member", "remove", cluster.IdOf(leader, replaced));
        cluster.WaitForEnd(replaced);
        Put(cluster, leader, $"led-by-{leader}/missed");

        cluster.Program = program;
        cluster.Join(leader, replaced);
        cluster.WaitForLine(replaced, InstalledSnapshot);

        Array.ForEach(Members, member => Put(cluster, member, $"led-by-{leader}/after/through-{member}"));
        Assert.That(cluster.FindLeader(), Is.EqualTo(leader), "the member that has sent the snapshot");
        RequireSameData(cluster);
    }

    private void Put(ClusterProcesses cluster, int member, string key, params string[] flags)
    {
        string value = $"value-{_acknowledged.Count}";
        cluster.Etcdctl([member], ["put", key, value, .. flags]).RequireSuccess();
        _acknowledged.Add(key, value);
    }

    /// <summary>Each member reads its own copy. The hashes also cover the revisions and the history.</summary>
    private void RequireSameData(ClusterProcesses cluster)
    {
        string expected = string.Concat(_acknowledged.Select(static pair => $"{pair.Key}\n{pair.Value}\n"));
        Assert.That(
            Members.Select(member => cluster.Etcdctl([member], "get", "", "--prefix").RequireSuccess()),
            Has.All.EqualTo(expected));
        string[] hashes = [.. cluster.Hashes()];
        Assert.That(hashes, Has.Length.EqualTo(Members.Length).And.All.EqualTo(hashes[0]));
    }
}
