using System.Net;
using Keelson.Base.Identity;
using Keelson.EtcdServer.Discovery;

namespace Keelson.StoreServer.Tests.Discovery;

/// <summary>From what a DNS or a discovery service says to the text of --initial-cluster.</summary>
public sealed class DiscoveryRulesTests
{
    [TestCase("http a:1", "http a:1", "self=http://a:1")]
    [TestCase("http b:1", "http a:1 http b:1 http c:1", "0=http://a:1,self=http://b:1,1=http://c:1")]
    [TestCase("https b:1", "https a:1 https b:1", "0=https://a:1,self=https://b:1")]
    [TestCase("http a:1", "http a:2", "cannot find local etcd member \"self\" in SRV records")]
    [TestCase(
        "http a:1", "https a:1",
        "bootstrap at https://a:1 from DNS has scheme mismatch with expected peer http://a:1")]
    public void Records_NameTheMembers(string own, string records, string expected)
    {
        string Describe() => SrvCluster.Describe("self", ToTargets(own), ToTargets(records));
        if (expected.StartsWith("self", StringComparison.Ordinal) || expected[0] == '0')
        {
            Assert.That(Describe(), Is.EqualTo(expected));
        }
        else
        {
            Assert.That(Describe, Throws.InstanceOf<IOException>().With.Message.EqualTo(expected));
        }
    }

    [TestCase(3, "a b", "c", true, false)]
    [TestCase(3, "a b c", "c", true, true)]
    [TestCase(3, "a b c", "d", false, true)]
    [TestCase(3, "a b c d", "d", false, true)]
    [TestCase(1, "", "a", true, false)]
    public void Registrations_FillACluster(int size, string members, string self, bool hasRoom, bool isComplete)
    {
        string[] names = members.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var cluster = RegisteredCluster.Of(size, names.Reverse().Select(name => new RegisteredMember(
            name, $"{name}=http://{name}:1", new Revision(name[0]))).Append(new RegisteredMember("x", "no urls", 1)));
        Assert.That((cluster.HasSlotFor(self), cluster.IsComplete), Is.EqualTo((hasRoom, isComplete)));
        Assert.That(
            cluster.Text,
            Is.EqualTo(string.Join(',', names.Take(size).Select(static name => $"{name}=http://{name}:1"))));
    }

    /// <summary>Each host has an address of its own.</summary>
    private static SrvTarget[] ToTargets(string text) =>
    [
        .. text.Split(' ').Chunk(2).Select(static pair => new SrvTarget(
            pair[0], pair[1][..1], pair[1][2] - '0', [new IPAddress([10, 0, 0, (byte)pair[1][0]])])),
    ];
}
