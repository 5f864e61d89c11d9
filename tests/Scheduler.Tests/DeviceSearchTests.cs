using Keelson.Objects.ResourceV1;
using static Keelson.Scheduler.Tests.DeviceCluster;

namespace Keelson.Scheduler.Tests;

/// <summary>Goal: claims get the devices that Kubernetes would give them, or the pod is told why not.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class DeviceSearchTests
{
    private const string NoDevices = "0/1 nodes are available: 1 cannot allocate all claims. still not schedulable, "
        + "preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.";

    private readonly DeviceCluster _cluster = new();

    [TestCase("true", "r:0")]
    [TestCase("device.attributes[`d.io`].numa == 1", "r:2")]
    [TestCase("device.attributes[`d.io`].firmware.isGreaterThan(semver(`1.2.0`))", "r:3")]
    [TestCase("device.capacity[`d.io`].memory.compareTo(quantity(`20Gi`)) >= 0", "r:1")]
    [TestCase("cel.bind(a, device.attributes[`d.io`], a.numa > 0)", "r:2")]
    [TestCase("has(device.attributes[`other.io`].numa)", NoDevices)]
    [TestCase(
        "device.attributes[`d.io`].colour == `red`",
        "running \"DynamicResources\" filter plugin: claim default/c0: selector #0: CEL runtime error: no such "
        + "key: colour")]
    public void Selector_ChoosesTheFirstDeviceThatMatches(string expression, string expected)
    {
        _cluster.Offer(Gpus(4));
        Assert.That(_cluster.Place(_cluster.Claim(Request("r", Where(expression)))), Is.EqualTo(expected));
    }

    [Test]
    public void Device_ThatALaterRequestNeeds_IsLeftToIt()
    {
        _cluster.Offer(Gpus(2));
        string small = _cluster.Claim(Request("small", Where("device.attributes[`d.io`].firmware == semver(`1.0.0`)")));
        Assert.That(_cluster.Place(_cluster.Claim(Request("any")), small), Is.EqualTo("any:1 small:0"));
    }

    [TestCase("matchAttribute", "r:2 r:3")]
    [TestCase("distinctAttribute", "r:1 r:2")]
    public void Constraint_HoldsAmongTheDevices(string constraint, string expected)
    {
        _cluster.Offer(Gpus(4));
        _cluster.Place(_cluster.Claim(Request("first")));
        string pair = _cluster.Claim(Request("r", "'count':2"), $",'constraints':[{{'{constraint}':'d.io/numa'}}]");
        Assert.That(_cluster.Place(pair), Is.EqualTo(expected));
    }

    [Test]
    public void Alternatives_AreTriedInOrder_AndOnlyTheChosenOnesSettingsCount()
    {
        _cluster.Offer(Gpus(2));
        string claim = _cluster.Claim(
            "{'name':'r','firstAvailable':[{'name':'many','deviceClassName':'gpu','count':3},{'name':'one',"
            + "'deviceClassName':'gpu','count':1}]}",
            ",'config':[{'requests':['r/many'],'opaque':{'driver':'d.io','parameters':{'of':'many'}}},"
            + "{'requests':['r'],'opaque':{'driver':'d.io','parameters':{'of':'any'}}}]");
        Assert.That(_cluster.Place(claim), Is.EqualTo("r/one:0"));
        Assert.That(
            _cluster.Find(claim).Status.Allocation!.Devices.Config!.Select(
                static each => $"{each.Source} {each.Requests![0]} {each.Opaque!.Parameters}"),
            Is.EqualTo(["FromClass r/one {\"of\":\"class\"}", "FromClaim r {\"of\":\"any\"}"]));
    }

    [Test]
    public void Node_WithAnEarlierAlternative_IsPreferred()
    {
        _cluster.Offer(Gpus(1));
        foreach (string node in (string[])["b", "c", "d"])
        {
            _cluster.Scheduler.PutNode(Samples.Node(node));
            _cluster.Offer(
                Gpus(node == "c" ? 2 : 1), $"'nodeName':'{node}'", $"'name':'{node}','resourceSliceCount':1");
        }

        string claim = _cluster.Claim(
            "{'name':'r','firstAvailable':[{'name':'two','deviceClassName':'gpu','count':2},{'name':'one',"
            + "'deviceClassName':'gpu','count':1}]}");
        Assert.That(_cluster.Place(claim), Is.EqualTo("r/two:0 r/two:1"));
    }

    [Test]
    public void AllDevices_NeedAllToBeFree_UnlessForAdminAccess_WhichTakesNone()
    {
        _cluster.Offer(Gpus(2));
        Assert.That(_cluster.Place(_cluster.Claim(Request("r"))), Is.EqualTo("r:0"));
        Assert.That(_cluster.Place(_cluster.Claim(Request("r", "'allocationMode':'All'"))), Is.EqualTo(NoDevices));
        Assert.That(
            _cluster.Place(_cluster.Claim(Request("r", "'allocationMode':'All','adminAccess':true"))),
            Is.EqualTo("r:0 r:1"));
        Assert.That(_cluster.Place(_cluster.Claim(Request("r"))), Is.EqualTo("r:1"));
    }

    [Test]
    public void Pool_IsUsed_OnlyWhenItsNewestGenerationIsComplete()
    {
        _cluster.Offer("{'name':'old'}", pool: "'name':'a','generation':1,'resourceSliceCount':1");
        _cluster.Offer("{'name':'x'}", pool: "'name':'a','generation':2,'resourceSliceCount':2");
        Assert.That(_cluster.Place(_cluster.Claim(Request("r"))), Is.EqualTo(NoDevices));
        _cluster.Offer("{'name':'y'}", pool: "'name':'a','generation':2,'resourceSliceCount':2");
        Assert.That(_cluster.Later(), Is.EqualTo("r:x"));
    }

    [Test]
    public void Pool_WithANameTwice_IsInvalid()
    {
        _cluster.Offer("{'name':'x'},{'name':'x'}");
        Assert.That(
            _cluster.Place(_cluster.Claim(Request("r"))), Does.Contain("1 invalid resource pools were encountered"));
    }

    [TestCase("'nodeName':'a'", "metadata.name")]
    [TestCase("'allNodes':true", null)]
    [TestCase(
        "'nodeSelector':{'nodeSelectorTerms':[{'matchExpressions':[{'key':'topology.kubernetes.io/zone',"
        + "'operator':'Exists'}]}]}",
        "topology.kubernetes.io/zone")]
    public void Allocation_NamesTheNodesThatReachItsDevices(string where, string? key)
    {
        _cluster.Offer(Gpus(2), where);
        string claim = _cluster.Claim(Request("r", "'count':2"));
        _cluster.Place(claim);
        NodeSelectorTerm? term = _cluster.Find(claim).Status.Allocation!.NodeSelector?.NodeSelectorTerms!.Single();
        Assert.That((term?.MatchFields ?? term?.MatchExpressions)?.Single().Key, Is.EqualTo(key));
    }

    [Test]
    public void TaintedDevice_GoesOnlyToThoseWhoTolerateIt()
    {
        _cluster.Offer("{'name':'hot','taints':[{'key':'heat','effect':'NoSchedule'}]}");
        Assert.That(_cluster.Place(_cluster.Claim(Request("r"))), Is.EqualTo(NoDevices));
        Assert.That(
            _cluster.Place(_cluster.Claim(Request("r", "'tolerations':[{'key':'heat','operator':'Exists'}]"))),
            Is.EqualTo("r:hot"));
    }

    [Test]
    public void Partitions_ShareTheirCounters()
    {
        const string Pool = "'name':'a','resourceSliceCount':2";
        static string Part(string name, int size) =>
            $"{{'name':'{name}','consumesCounters':[{{'counterSet':'chip',"
            + $"'counters':{{'memory':{{'value':'{size}'}}}}}}]}}";
        _cluster.Offer(
            "", "'nodeName':'a','sharedCounters':[{'name':'chip','counters':{'memory':{'value':'8'}}}]", Pool);
        _cluster.Offer($"{Part("whole", 8)},{Part("left", 4)},{Part("right", 4)}", pool: Pool);
        Assert.That(_cluster.Place(_cluster.Claim(Request("r", "'count':2"))), Is.EqualTo("r:left r:right"));
        Assert.That(_cluster.Place(_cluster.Claim(Request("r"))), Is.EqualTo(NoDevices));
    }

    [Test]
    public void SharedDevice_IsGivenOut_UntilItsCapacityIsUsed()
    {
        _cluster.Offer("""
            {'name':'nic','allowMultipleAllocations':true,'capacity':{'speed':{'value':'10',
            'requestPolicy':{'default':'2','validRange':{'min':'2','step':'2'}}}}}
            """);
        string[] claims = [.. ((string[])["5", "", "3", "1"]).Select(
            speed =>
                _cluster.Claim(Request("r", speed is "" ? "" : $"'capacity':{{'requests':{{'speed':'{speed}'}}}}")))];
        Assert.That(claims.Select(claim => _cluster.Place(claim)), Is.EqualTo(["r:nic", "r:nic", NoDevices, "r:nic"]));
        DeviceRequestAllocationResult[] shares = [.. claims.Select(_cluster.Find).SelectMany(DeviceClaims.ResultsOf)];
        Assert.That(shares.Select(static share => share.ConsumedCapacity!["speed"].Value), Is.EqualTo([6, 2, 2]));
        Assert.That(shares.Select(static share => share.ShareID), Is.Unique);
    }

    [Test]
    public void Requests_ForMoreThanThereIs_AreRefusedWithoutASearch()
    {
        _cluster.Offer(Gpus(31));
        Assert.That(
            _cluster.Place(_cluster.Claim($"{Request("x", "'count':16")},{Request("y", "'count':16")}")),
            Is.EqualTo(NoDevices));
    }

    // Each of the 10^10 choices for the first request leaves no three devices on one NUMA node for the second.
    [Test]
    public void Search_WithoutAnEnd_IsGivenUp()
    {
        _cluster.Offer(Gpus(40));
        string claim = _cluster.Claim(
            $"{Request("x", "'count':15")},{Request("y", "'count':3")}",
            ",'constraints':[{'requests':['y'],'matchAttribute':'d.io/numa'}]");
        Assert.That(
            _cluster.Place(claim), Does.StartWith("0/1 nodes are available: 1 timed out trying to allocate devices."));
    }
}
