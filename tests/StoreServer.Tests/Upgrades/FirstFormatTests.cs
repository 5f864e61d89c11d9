using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Store;

namespace Keelson.StoreServer.Tests.Upgrades;

/// <summary>Goal: whoever upgrades finds everything again, whether the old program was stopped or killed.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FirstFormatTests : IDisposable
{
    private const string Stopped = "stopped";
    private const string Killed = "killed";
    private const uint StoppedHash = 3508222589;
    private const uint KilledHash = 4230839355;

    private readonly string _parent = Directory.CreateTempSubdirectory("keelson-upgrade-").FullName;

    public void Dispose() => Directory.Delete(_parent, recursive: true);

    /// <summary>At the second start the server opens what it has written itself.</summary>
    [TestCase(Stopped, 215, StoppedHash)]
    [TestCase(Killed, 217, KilledHash)]
    public async Task Server_Twice_ServesAllOfIt(string name, long revision, long hash)
    {
        string directory = FirstFormat.Unpack(name, _parent);
        for (int start = 0; start < 2; start++)
        {
            await using TestNode node = await TestNode.StartInAsync(directory, "--name", "first");
            node.KeepsDirectory = true;
            await AssertHashAsync(node, 100, 1869012706);
            await AssertHashAsync(node, 150, 3486638794);
            await AssertHashAsync(node, revision, (uint)hash);
            await AssertChangesAsync(node, revision);
            MemberListResponse members = await node.CallAsync(
                "/etcdserverpb.Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser);
            Assert.That(
                (members.Header.ClusterId, members.Members.Single().ID),
                Is.EqualTo((0xd1cfaf999eb97a2a, 0xbdae9bbc11dd390d)));
            await node.Node.StopAsync("the test starts it again");
        }
    }

    [TestCase(Stopped)]
    [TestCase(Killed)]
    public async Task Embedded_Twice_HasAllOfIt(string name)
    {
        string directory = FirstFormat.Unpack(name, _parent);
        for (int start = 0; start < 2; start++)
        {
            await using KeyValueStore store = KeyValueStore.Open(directory);
            AssertCurrent(store, name == Killed);
            Assert.That(store.CompactRevision, Is.EqualTo(new Revision(100)));
            var before = new RangeQuery { Keys = KeyRange.Prefix("ships/"), Revision = new Revision(210) };
            Assert.That(
                store.Range(before).KeyValues.Select(static ship => $"{ship.Key} {ship.Value} {ship.Version}"),
                Is.EqualTo(new[] { "ships/beagle voyage 3 3" }));
        }
    }

    private static void AssertCurrent(KeyValueStore store, bool wasKilled)
    {
        Store.KeyValue beagle = store.Get("ships/beagle")!;
        Assert.That(
            (beagle.Version, beagle.CreateRevision.Value, beagle.ModRevision.Value, beagle.Lease.Value),
            Is.EqualTo((5, 2, 214, 8)));
        Assert.That($"{beagle.Value}", Is.EqualTo("voyage 5"));
        Assert.That($"{store.Get("ships/bounty")?.Value}", Is.EqualTo(wasKilled ? "found" : ""));
        Assert.That(store.Get("ports/150")!.Version, Is.EqualTo(1));
        Assert.That(store.Get("large")!.Value.Length, Is.EqualTo(6000));
        Assert.That(store.Range(KeyRange.Prefix("ports/")).Count, Is.EqualTo(wasKilled ? 199 : 200));
        Assert.That(store.ListLeases().Select(static lease => lease.Value), Is.EquivalentTo(new[] { 7, 8 }));
        Assert.That(store.GetLeaseTimeToLive(new LeaseId(7)), Is.GreaterThan(TimeSpan.FromDays(1000)));
        Assert.That(store.ListAlarms(), Is.EqualTo(wasKilled ? new[] { StoreAlarm.NoSpace } : []));
    }

    private static async Task AssertHashAsync(TestNode node, long revision, uint hash)
    {
        HashKVResponse response = await node.CallAsync(
            "/etcdserverpb.Maintenance/HashKV", new HashKVRequest { Revision = revision }, HashKVResponse.Parser);
        Assert.That((response.Hash, response.CompactRevision), Is.EqualTo((hash, 100)), $"revision {revision}");
    }

    /// <summary>A watch from the oldest revision that is left tells each change since.</summary>
    private static async Task AssertChangesAsync(TestNode node, long revision)
    {
        List<string> changes = [];
        var watch = new WatchCommand(KeyBounds.All) { Start = new Revision(101) };
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await foreach (WatchReply reply in new EtcdClient(node.Channel).WatchAsync(watch, late.Token))
        {
            changes.AddRange(reply.Events.Select(static change => $"{change.Current.ModRevision} "
                + $"{(change.IsDelete ? "deletes" : "puts")} {Encoding.UTF8.GetString(change.Current.Key.Span)}"));
            if (changes.Count > 0 && changes[^1].StartsWith($"{revision} ", StringComparison.Ordinal))
            {
                break;
            }
        }

        // One revision has two changes.
        Assert.That(changes, Has.Count.EqualTo(revision - 100 + 1));
        Assert.That(
            changes.GetRange(109, 5),
            Is.EqualTo(new[]
            {
                "210 puts pair/1", "210 puts pair/2", "211 puts ships/beagle", "212 deletes ports/150",
                "213 puts ports/150",
            }));
    }
}
