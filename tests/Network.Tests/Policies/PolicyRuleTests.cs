using Keelson.Network.Policies;
using Keelson.Network.Tests.Packets;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Network.Tests.Policies;

/// <summary>
/// Goal: policies hold where they meet services, the node, its name server, and pods that come and go.
/// </summary>
internal sealed class PolicyRuleTests
{
    private const string Web = "10.244.1.2";

    private static readonly Namespace[] Spaces =
    [
        new() { Metadata = { Name = "default" } },
        new()
        {
            Metadata = { Name = "kube-system", Labels = new() { ["kubernetes.io/metadata.name"] = "kube-system" } },
        },
    ];

    private ModelNode _node = null!;

    [SetUp]
    public void Start() => _node = new ModelNode();

    [Test]
    public void AnIsolatedPod_IsReachedByItsNodeAndItself_AndNotThroughAService()
    {
        _node.Set(Make.Service("web", "10.96.1.1"), Make.Slice(Web));
        Set(DenyAll(), Make.Pod("web", Web));

        Assert.That(_node.Send("192.168.0.1", Web, 8080), Is.EqualTo(["10.244.1.2:8080"]));
        Assert.That(_node.Send(Web, "10.96.1.1", 80), Is.EqualTo(["10.244.1.2:8080 masqueraded"]));
        Assert.That(_node.Send("10.244.1.3", "10.96.1.1", 80), Is.EqualTo(["drop"]));
    }

    [Test]
    public void TheNodesNameServer_IsAllowedAsThePodsOfOneWouldBe()
    {
        NetworkPolicy policy = DenyAll();
        Set(policy, Make.Pod("web", Web));
        Assert.That(_node.Send(Web, "10.96.0.10", 53, "udp"), Is.EqualTo(["drop"]));

        NetworkPolicyPeer names = new()
        {
            NamespaceSelector = new() { MatchLabels = Spaces[1].Metadata.Labels },
            PodSelector = new() { MatchLabels = new() { ["k8s-app"] = "kube-dns" } },
        };
        policy.Spec.Egress = [new() { To = [names], Ports = [new() { Protocol = "UDP", Port = "dns" }] }];
        Set(policy, Make.Pod("web", Web));
        Assert.That(_node.Send(Web, "10.96.0.10", 53, "udp"), Is.EqualTo(["10.96.0.10:53"]));
        Assert.That(_node.Send(Web, "10.96.0.10", 53), Is.EqualTo(["drop"]));

        policy.Spec.Egress = [new() { To = [names] }];
        Set(policy, Make.Pod("web", Web));
        Assert.That(_node.Send(Web, "10.96.0.10", 22), Is.EqualTo(["reject"]), "the node's own servers stay closed");
    }

    [Test]
    public void APodThatIsToBeIsolated_Is_BeforeItsAddressIsKnown()
    {
        Pod starting = Make.Pod("starting", Web);
        starting.Status = new();
        Pod free = Make.Pod("free", "10.244.1.3");
        free.Metadata.Namespace = "kube-system";
        Set(DenyAll(), starting, free);

        Assert.That(_node.Send(Web, "10.244.2.1", 80), Is.EqualTo(["drop"]));
        Assert.That(_node.Send("10.244.2.1", Web, 80), Is.EqualTo(["drop"]));
        Assert.That(_node.Send("10.244.1.3", "10.244.2.1", 80), Is.EqualTo(["10.244.2.1:80"]));
    }

    [Test]
    public void TheAddressOfAPodThatIsGone_DoesNotPassItsRightsOn([Values] bool hasEnded)
    {
        NetworkPolicy policy = DenyAll();
        policy.Spec.Ingress = [new() { From = [new() { PodSelector = new() }] }];
        Pod trusted = Make.Pod("trusted", "10.244.2.1");
        trusted.Status.Phase = hasEnded ? "Succeeded" : "Running";
        trusted.Metadata.DeletionTimestamp = hasEnded ? null : DateTimeOffset.UnixEpoch;
        Pod successor = Make.Pod("successor", "10.244.2.1");
        successor.Metadata.Namespace = "kube-system";
        Set(policy, Make.Pod("web", Web), trusted, successor);

        Assert.That(_node.Send("10.244.2.1", Web, 80), Is.EqualTo(["drop"]));
    }

    [Test]
    public void ANewSandbox_IsIsolated_EvenIfItsAddressIsListedForAnotherPod()
    {
        Pod listed = Make.Pod("web", "10.244.1.9");
        Pod moved = Make.Pod("web", Web);
        Pod earlier = Make.Pod("free", Web);
        (listed.Metadata.Uid, moved.Metadata.Uid, earlier.Metadata.Uid) = ("web", "web", "free");
        earlier.Metadata.Namespace = "kube-system";
        earlier.Metadata.CreationTimestamp = DateTimeOffset.UnixEpoch;
        _node.Rules.SetPolicies(new PolicyInputs([DenyAll()], [earlier, listed], Spaces).With([moved]));

        Assert.That(_node.Send("10.244.2.1", Web, 80), Is.EqualTo(["drop"]));
        Assert.That(_node.Send("10.244.2.1", "10.244.1.9", 80), Is.EqualTo(["10.244.1.9:80"]));
    }

    [Test]
    public void WhenTheLastPolicyGoes_PacketsPassAtOnce()
    {
        Set(DenyAll(), Make.Pod("web", Web));
        _node.Write();
        _node.Rules.SetPolicies(new PolicyInputs([], [], []));

        Assert.That(_node.Send("10.244.2.1", Web, 80), Is.EqualTo(["10.244.1.2:80"]));
        _node.RemoveUnused();
        Assert.That(_node.Table.Chains.Keys, Has.No.Member("forward"));
    }

    private static NetworkPolicy DenyAll() =>
        new() { Metadata = { Namespace = "default" }, Spec = { PolicyTypes = ["Ingress", "Egress"] } };

    private void Set(NetworkPolicy policy, params Pod[] pods) =>
        _node.Rules.SetPolicies(new PolicyInputs([policy], pods, Spaces));
}
