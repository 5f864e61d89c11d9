using Keelson.Client.Machines;
using Keelson.Hosting.Local;
using Keelson.Machines.Status;

namespace Keelson.Hosting.Tests.Status;

/// <summary>Goal: machines that were deleted, removed or forgotten by a restore are named, and no others.</summary>
internal sealed class RemovalFactsTests : HostFixture
{
    private static readonly MachineFacts Cluster = ClusterSample.Of("m1 n1");

    [Test]
    public void DeletedNode_IsListed_UntilItRegistersOrLeaves()
    {
        var deleted = new KnownMachine("gone") { DeletedNode = "uid", HoldsRanges = true };
        KnownMachine[] records =
        [
            deleted,
            deleted with { Name = "n1" },
            deleted with { Name = "cloud", HoldsRanges = false },
            deleted with { Name = "removed", HoldsRanges = false, IsRemoved = true, ShutOutAfter = 5 },
        ];

        Finding line = RemovalFacts.Diagnose(Cluster with { Removals = new(records, []) }).Single();

        Assert.That(line.Severity, Is.EqualTo(FindingSeverity.Ok));
        Assert.That(line.Text, Does.StartWith("deleted, but with a valid certificate").And.EndWith(": gone"));
    }

    [Test]
    public void DeletedNode_ThatKeepsItsTunnel_IsAWarning()
    {
        MachineFacts facts = ClusterSample.Of("m1", static report => new(report with { Tunnels = ["gone"] }, null));
        KnownMachine deleted = new("gone") { DeletedNode = "uid", HoldsRanges = true };

        Finding line = RemovalFacts.Diagnose(facts with { Removals = new([deleted], []) }).Single();

        Assert.That($"{line}", Does.Match("(?s)^WARN.*the Node was deleted: gone.*keelson leave gone"));
    }

    [Test]
    public void AutonomousNode_ThatIsNotReady_IsSaidToKeepItsPods()
    {
        var shop = new NodeFacts("shop", "") { IsAutonomous = true, Error = "no longer reporting" };
        NodeFacts[] nodes =
            [shop, shop with { Name = "online", Error = null }, shop with { Name = "plain", IsAutonomous = false }];

        Assert.That(
            MachineDiagnosis.Of(Cluster with { Nodes = nodes }).Select(static finding => finding.Text),
            Has.One.EqualTo("autonomous, so their pods may be running and are not replaced: shop"));
    }

    [Test]
    public void RemovedNode_SaysSo()
    {
        MachineFacts node = Cluster with
        {
            Machine = Cluster.Machine! with { IsMaster = false, HasJoined = true },
            Unknown = new("refused", FailureKind.Removed),
        };
        Assert.That(RemovalFacts.Diagnose(node).Single().Text, Does.StartWith("it was removed from the cluster"));

        Directory.CreateDirectory(Path.Combine(Root, "node"));
        HintFile.Left.Write(Root, []);
        Assert.That(() => MachineDirectory.Read(Root), Throws.Exception.With.Message.Contains("was removed from"));
    }

    [Test]
    public void Restore_NamesTheRemovalsThatItUndoes_AndTheNodesThatItRefuses()
    {
        KnownMachine early = Removed("early", 10), same = Joined("same", 10, "a");
        KnownMachine[] restored = [early, same, Removed("back", 10), Joined("renewed", 10, "b")];
        KnownMachine[] before =
            [early, same, Joined("back", 10, "c"), Joined("renewed", 10, "d", "b"), Removed("stolen", 30)];
        RevokedMachine.Save(Root, before, Assert.Fail);
        RevokedMachine.SaveAsFormer(Root, RevokedMachine.ReadWithFormer(Root));
        RevokedMachine.Save(Root, restored, Assert.Fail);

        var facts = new RemovalFacts(restored, RevokedMachine.ReadFormer(Root));

        Assert.That(facts.Undone, Is.EqualTo(["stolen"]));
        Assert.That(facts.Refused, Is.EqualTo(["back", "renewed"]));
        Assert.That(
            RemovalFacts.Diagnose(Cluster with { Removals = facts }).Single().Advice,
            Does.Contain("`keelson leave stolen --now --forgotten"));
        Assert.That(
            RevokedMachine.NamesAfter(20, RevokedMachine.ReadWithFormer(Root)),
            Is.EqualTo(["stolen"]),
            "a second restore");
        Assert.That(new RemovalFacts([.. restored, Removed("stolen", 1000)], facts.Former).Undone, Is.Empty);
    }

    private static KnownMachine Removed(string name, long after) =>
        new(name) { ShutOutAfter = after, IsRemoved = true };

    private static KnownMachine Joined(string name, long after, params string[] certificates) =>
        new(name) { ShutOutAfter = after, Certificates = certificates };
}
