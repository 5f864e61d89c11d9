using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Network;
using Keelson.Network.Policies;
using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.NodeAgent.Network.Proxy;
using Keelson.NodeAgent.Tests.Workers;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Goal: a node reads few pods for its policies, and has the rules that all would give.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Category("Long")]
public sealed class PolicyPodsTests
{
    private static readonly Namespace[] Namespaces =
        [new() { Metadata = { Name = "0", Labels = App(0) } }, new() { Metadata = { Name = "1", Labels = App(1) } }];

    private readonly Indexer<NetworkPolicy> _policies = new();
    private SharedInformers _informers = null!;
    private PolicyPods _subject = null!;
    private bool _hasChanged;

    private Indexer<Pod> Pods => (Indexer<Pod>)_informers.For<Pod>().Lister;

    /// <summary>The informers are never started.</summary>
    [SetUp]
    public void Create()
    {
        var client = new ApiClient(new InterceptedConnection(null!, static _ => Task.CompletedTask));
        _informers = new SharedInformers(client, TimeProvider.System, NullLogger.Instance);
        _subject = new PolicyPods("0", _informers.For<Pod>(), () => _hasChanged = true);
    }

    [TearDown]
    public async Task Stop() => await _informers.DisposeAsync();

    [Test]
    public void RandomChanges_GiveTheRulesOfAllPods([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        LabelSelector? Any(int count) => random.Next(3) == 0 ? null : new() { MatchLabels = App(random.Next(count)) };
        for (int index = 0; index < 3; index++)
        {
            NetworkPolicyPeer Peer() => new() { PodSelector = Any(5), NamespaceSelector = Any(2) };
            AddPolicy(index, Any(5) ?? new(), Peer(), new()
            {
                To = random.Next(5) == 0 ? null : [Peer()],
                Ports = random.Next(3) == 0 ? [new() { Protocol = "TCP", Port = new IntOrString("web") }] : null,
            });
        }

        HashSet<TableItem> rules = [];
        for (int step = 0; step < 150; step++)
        {
            Pod pod = PodOf(random.Next(30), random.Next(5), random.Next(6), random.Next(40));
            pod.Metadata.CreationTimestamp = DateTimeOffset.UnixEpoch.AddSeconds(step);
            if (random.Next(5) == 0 && Pods.Remove(ObjectKey.Of(pod)) is { } last)
            {
                _subject.Deleted(last);
            }
            else
            {
                pod.Metadata.Uid = $"{step}";
                _subject.Updated(Pods.Set(pod) ?? new Pod(), pod);
            }

            (rules, _hasChanged) = (_hasChanged ? RulesOf(_subject.Read(_policies, Namespaces, [])) : rules, false);
            Assert.That(rules.SetEquals(RulesOf(new(_policies.List(), Pods.List(), Namespaces))), $"step {step}");
        }
    }

    [Test]
    public void UnrelatedPods_AreNotRead_AndCauseNoPlan([Values(20, 200)] int count)
    {
        NetworkPolicyPeer peer = new() { PodSelector = new() { MatchLabels = App(2) } };
        AddPolicy(0, new(), peer, new() { To = [peer], Ports = [new() { Port = new IntOrString("web") }] });
        AddPolicy(2, new(), peer, new() { Ports = [new() { Port = new IntOrString("dns") }] });
        Pod[] pods = [.. Enumerable.Range(0, count).Select(index => PodOf(index, index, index, index))];
        Array.ForEach(pods, pod => Pods.Set(pod));
        Assert.That(_subject.Read(_policies, Namespaces, []).Pods, Has.Count.EqualTo(2));
        Array.ForEach(pods[3..], _subject.Added);
        Assert.That(_hasChanged, Is.False);
    }

    private static Dictionary<string, string> App(int number) => new() { ["app"] = $"{number}" };

    private static HashSet<TableItem> RulesOf(PolicyInputs inputs) =>
        [.. PolicyPlan.Of(inputs, new ProxyNode("0", IPFamily.IPv4))];

    private static Pod PodOf(int name, int app, int node, int address) => new()
    {
        Metadata = { Namespace = $"{name % 2}", Name = $"{name}", Labels = App(app) },
        Spec =
        {
            NodeName = $"{node}",
            Containers = [new() { Ports = [new() { Name = "web", Protocol = "TCP", ContainerPortValue = 80 }] }],
        },
        Status = { PodIP = $"10.0.0.{address}", PodIPs = [new() { Ip = $"10.0.0.{address}" }] },
    };

    private void AddPolicy(int name, LabelSelector pods, NetworkPolicyPeer from, NetworkPolicyEgressRule egress) =>
        _policies.Set(new NetworkPolicy
        {
            Metadata = { Namespace = $"{name % 2}", Name = $"{name}" },
            Spec =
            {
                PodSelector = pods,
                PolicyTypes = ["Ingress", "Egress"],
                Ingress = [new() { From = [from] }],
                Egress = [egress],
            },
        });
}
