using Keelson.Base.Seams;
using Keelson.Raft.Messages;
using Keelson.Simulation.Model;
using Keelson.Store.Checkpoint;
using Keelson.Store.Host.Checks;
using Keelson.Store.Host.Repair;
using Keelson.Store.Log;
using Keelson.StoreServer.CatchUp;

namespace Keelson.Simulation.Cluster;

/// <summary>Goal: the paths between a member's stages that random runs reach seldom or never.</summary>
public sealed class MemberEngineTests
{
    private const long Second = ScriptedCluster.Second;

    private static Store.StoreDamageException FailedRead => new("history-gone", 0, "a frame", "an error");

    [Test]
    public void Outvoted_KeepsItsStateBeforeItIsReplaced([Values] bool isDamaged)
    {
        using var cluster = new ScriptedCluster(1, ClusterCanary.None);
        List<long> kept = [];
        ClusterNode node = Restart(cluster, options => options with
        {
            KeepOutvoted = disk => kept.Add(SurvivingLog.Read(disk).Tail.Index.Value),
        });
        long own = node.Engine!.State.AppliedIndex.Value;
        Outvote(cluster, node);
        if (isDamaged)
        {
            ReportDamage(node);
        }

        cluster.Call(new Operation.Put("later", "write"));
        cluster.Require(() => node.IsServing && ScriptedCluster.Has(node, "later"), "it gets the others' state");
        Assert.That(kept, Is.EqualTo(new[] { own }));
        Assert.That(node.Repairs, Is.EqualTo(isDamaged ? 1 : 0));
    }

    [Test]
    public void Outvoted_CannotKeepItsState_FailsAndReplacesNothing()
    {
        using var cluster = new ScriptedCluster(1, ClusterCanary.None);
        ClusterNode node = Restart(cluster, static options => options with
        {
            KeepOutvoted = static _ => throw new DiskException(DiskError.Full, "no room for a copy"),
        });
        long own = node.Engine!.State.AppliedIndex.Value;
        Outvote(cluster, node);
        cluster.Call(new Operation.Put("later", "write"));
        cluster.Require(() => node.Member!.Stage == MemberStage.Failed, "it fails");
        Assert.That(SurvivingLog.Read(node.Disk).Tail.Index.Value, Is.EqualTo(own));
        Assert.That(RootSlots.Read(node.Disk).Select(root => root.State.AppliedIndex.Value), Is.All.AtMost(own));
    }

    [Test]
    public void Damage_DisappearsAfterASnapshotHasArrived_TheSnapshotIsInstalled()
    {
        using var cluster = new ScriptedCluster(1, ClusterCanary.None);
        ClusterNode node = Restart(cluster, static options => options with
        {
            // Without responses to its probes, the repair waits until the damage is gone.
            Send = message =>
            {
                if (!StateSourceProbes.IsProbe(message))
                {
                    options.Send(message);
                }
            },
        });
        ReportDamage(node);
        Outvote(cluster, node);
        cluster.Require(() => node.Member is { Stage: MemberStage.Damaged, Session.Received: not null }, "it arrives");
        node.Engine!.Damage.Forget(node.Engine.Damage.First);
        cluster.Require(() => node is { InstalledStates: 1, IsServing: true }, "the snapshot is installed");
        Assert.That(node.Repairs, Is.Zero);
    }

    [Test]
    public void Damage_OfTheOnlyMember_IsBeyondRepairAndOtherKeysAreServed()
    {
        using var cluster = new ScriptedCluster(1, ClusterCanary.None, size: 1);
        ReportDamage(cluster.Nodes[0]);
        cluster.Call(new Operation.Put("later", "write"));
        Assert.That(cluster.Nodes[0].Member!.Stage, Is.EqualTo(MemberStage.BeyondRepair));
    }

    /// <summary>No record is missing, but a start after a crash could not know that, and would give up.</summary>
    [Test]
    public void Scrub_TheLastSegmentEndsWithItsLastRecord_HasTheMemberRepaired()
    {
        using var cluster = new ScriptedCluster(1, ClusterCanary.None);
        ClusterNode node = cluster.Followers[0];
        var scan = new LogScan(node.Disk, new LogRecoveryPoint(default, default, Incarnation: 0));
        scan.Run();
        node.HasRot = true;
        using (IDiskFile file = node.Disk.Open(scan.Chain[^1].Name, DiskOpenMode.Existing))
        {
            file.Truncate(scan.Unproven[^1].End);
        }

        Assert.That(StoreVerification.Run(node.Disk, static _ => { }), Has.One.Contains("expected a segment of"));
        cluster.Require(() => node.Scrubs > 0, "a scrub finds nothing");
        Assert.That(StoreVerification.Run(node.Disk, static _ => { }), Is.Empty);
    }

    private static ClusterNode Restart(ScriptedCluster cluster, Func<MemberEngineOptions, MemberEngineOptions> change)
    {
        ClusterNode node = cluster.Followers[0];
        node.Configure = change;
        node.Crash(losesPower: false);
        cluster.Wait(3 * Second);
        return node;
    }

    private static void ReportDamage(ClusterNode node)
    {
        node.HasRot = true;
        node.Engine!.Damage.Report(FailedRead);
    }

    private static void Outvote(ScriptedCluster cluster, ClusterNode node)
    {
        node.Member!.Receive(new Message
        {
            Kind = MessageKind.StateHash,
            From = cluster.Leader!.Id,
            To = node.Id,
            Term = node.Replica!.Status.Term,
            Index = node.Engine!.State.AppliedIndex,
            Incarnation = 1,
            Rejected = true,
        });
        cluster.Require(() => node.Replica.IsOutvoted, "the member is outvoted");
    }
}
