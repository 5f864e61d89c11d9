using Keelson.Machines.Installation;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.Installation;

/// <summary>Goal: only claims that no other node can serve keep a node from leaving, and all data is named.</summary>
internal sealed class StrandedVolumesTests
{
    [TestCase("StatefulSet", "a", true, false)]
    [TestCase(null, "a", false, true)]
    [TestCase("Pod", "a", false, false)]
    [TestCase("StatefulSet", "b", false, false)]
    [TestCase("StatefulSet", "a b", false, false)]
    [TestCase("StatefulSet", "", false, false)]
    public void Volume_IsStranded_IfOnlyThisNodeReachesIt(string? owner, string hosts, bool isBound, bool isReleased)
    {
        Node[] nodes = [NodeOf("a"), NodeOf("b")];
        var stranded = StrandedVolumes.Of(nodes[0], nodes, [VolumeOf(hosts)], owner is null ? [] : [ClaimOf(owner)]);

        Assert.That(stranded.Refusal, isBound ? Does.Contain("\n  shop/db in /disk\n") : Is.Null);
        Assert.That(stranded.Notice, isBound || isReleased ? Does.Contain("\n  shop/db in /disk") : Is.Empty);
    }

    [Test]
    public void ReleasedData_IsNamed_ButKeepsNoNodeFromLeaving()
    {
        const string Line = "shop/old in /v/.released/pvc-1/data";
        Node node = NodeOf("a");
        node.Metadata.Annotations = new()
        {
            [NodeDirectories.RootAnnotation] = "/v",
            [NodeDirectories.ReleasedAnnotation] = "pvc-1 shop/old",
        };

        Assert.That(StrandedVolumes.Of(node, [node], [], []).Refusal, Is.Null);
        Assert.That(StrandedVolumes.Of(node, [node], [], []).Notice, Does.StartWith("a keeps").And.EndWith(Line));
        Assert.That(StrandedVolumes.Of(node, [node], [VolumeOf("a")], [ClaimOf("Job")]).Refusal, Does.Contain(Line));
    }

    [Test]
    public void Data_ThatHasJustComeBack_IsNotCalledDeleted()
    {
        Node node = NodeOf("a");
        node.Metadata.Annotations = new() { [NodeDirectories.ReleasedAnnotation] = "pvc-2 shop/db" };

        var stranded = StrandedVolumes.Of(node, [node], [VolumeOf("a")], [ClaimOf("StatefulSet")]);
        Assert.That(stranded.Bound, Is.EqualTo(["shop/db in /disk"]));
        Assert.That(stranded.Released, Is.Empty);
    }

    private static Node NodeOf(string name) =>
        new() { Metadata = { Name = name, Labels = new() { [WellKnown.HostnameLabel] = name } } };

    private static PersistentVolumeClaim ClaimOf(string owner) =>
        new() { Metadata = { Uid = "1", OwnerReferences = [new() { Kind = owner, Controller = true }] } };

    private static PersistentVolume VolumeOf(string hosts)
    {
        var term = new NodeSelectorTerm
        {
            MatchExpressions =
                [new() { Key = WellKnown.HostnameLabel, Operator = "In", Values = [.. hosts.Split(' ')] }],
        };
        return new PersistentVolume
        {
            Metadata = { Name = "pvc-2" },
            Spec =
            {
                ClaimRef = new() { Namespace = "shop", Name = "db", Uid = "1" },
                Local = new() { Path = "/disk" },
                NodeAffinity = hosts.Length == 0 ? null : new() { Required = new() { NodeSelectorTerms = [term] } },
            },
        };
    }
}
