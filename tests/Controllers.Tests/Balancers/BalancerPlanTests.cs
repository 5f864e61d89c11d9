using Keelson.Controllers.Balancers;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Balancers;

/// <summary>Goal: each balancer gets and keeps addresses of its own, and those of others are left alone.</summary>
public sealed class BalancerPlanTests
{
    private const string Pool = "10.0.0.1-10.0.0.3,fd00::/126";

    [TestCase("10.0.0.0/29", "10.0.0.1-10.0.0.6")]
    [TestCase("10.0.0.4/31, 10.0.0.9,10.0.0.8/32", "10.0.0.4-10.0.0.5,10.0.0.9,10.0.0.8")]
    [TestCase("fd00::/64,fd01::1-fd01::2", "fd00::1-fd00::ffff:ffff:ffff:ffff,fd01::1-fd01::2")]
    public void Pool_IsRead(string text, string expected) =>
        Assert.That(BalancerAddresses.Parse(text).ToString(), Is.EqualTo(expected));

    [Test]
    public void WrongPool_IsRefused(
        [Values("", "lan", "10.0.0.9-10.0.0.1", "10.0.0.1-9", "10.0.0.1-fd00::1", "10.0.0.5/24", "127.0.0.1", "::/0")]
        string text) => Assert.That(() => BalancerAddresses.Parse(text), Throws.TypeOf<FormatException>());

    [Test]
    public void Services_GetAnAddressOfEachFamily_UntilThePoolIsFull()
    {
        Service[] services = [Balancer("a"), Balancer("b"), Balancer("c"), Balancer("d")];
        services[1].Spec.IpFamilies = ["IPv6", "IPv4"];
        Assert.That(Settle(services), Is.EqualTo(["10.0.0.1", "fd00::1,10.0.0.2", "10.0.0.3", ""]));
        Assert.That(
            PlanText.EventsOf(PlanOf(services)).Single(),
            Does.StartWith("Warning AllocationFailed no IPv4 address is free"));
        Assert.That(Settle(services[1..]), Is.EqualTo(["fd00::1,10.0.0.2", "10.0.0.3", "10.0.0.1"]));
    }

    [TestCase("PreferDualStack", 0)]
    [TestCase("RequireDualStack", 1)]
    public void FamilyThatThePoolLacks_IsReportedIfRequired(string policy, int events)
    {
        Service[] services = [Balancer("a")];
        (services[0].Spec.IpFamilies, services[0].Spec.IpFamilyPolicy) = (["IPv6", "IPv4"], policy);
        Assert.That(Settle(services, "10.0.0.7"), Is.EqualTo(["10.0.0.7"]));
        Assert.That(PlanOf(services, "10.0.0.7").Events, Has.Count.EqualTo(events));
    }

    [TestCase("10.0.0.2", "belongs to another service")]
    [TestCase("10.0.0.4", "is not in the pool 10.0.0.1-10.0.0.3,fd00::1-fd00::3")]
    [TestCase("fd00::1", "is of no family in spec.ipFamilies")]
    public void AddressThatCannotBeHad_IsReported(string asked, string why)
    {
        Service[] services = [Balancer("a", "10.0.0.2"), Balancer("b", asked)];
        Assert.That(Settle(services), Is.EqualTo(["10.0.0.2", ""]));
        Assert.That(
            PlanText.EventsOf(PlanOf(services)),
            Is.EqualTo([$"Warning AllocationFailed spec.loadBalancerIP {asked} {why}"]));
    }

    [Test]
    public void AddressesThatAreAskedFor_AreKeptFree_AndCanBeSwapped()
    {
        Service[] services = [Balancer("a"), Balancer("b", "10.0.0.1")];
        Assert.That(Settle(services), Is.EqualTo(["10.0.0.2", "10.0.0.1"]));
        (services[0].Spec.LoadBalancerIP, services[1].Spec.LoadBalancerIP) = ("10.0.0.1", "10.0.0.2");
        Assert.That(Settle(services), Is.EqualTo(["10.0.0.1", "10.0.0.2"]));
    }

    [Test]
    public void BalancersOfOthers_AreLeftAlone()
    {
        Service[] services = [Balancer("a"), Balancer("b"), Balancer("c"), Balancer("d"), Balancer("e")];
        services[0].Spec.LoadBalancerClass = services[1].Spec.LoadBalancerClass = "example.org/other";
        services[1].Status.LoadBalancer.Ingress = [new() { Ip = "10.0.0.1" }];
        services[2].Status.LoadBalancer.Ingress = [new() { Ip = "192.0.2.1" }];
        services[3].Status.LoadBalancer.Ingress = [new() { Hostname = "cloud.example.org" }];
        services[3].Spec.ExternalIPs = ["10.0.0.2"];
        Assert.That(PlanOf(services).Writes.Select(static write => write.Target.Metadata.Name), Is.EqualTo(["e"]));
        Assert.That(Settle(services)[^1], Is.EqualTo("10.0.0.3"));
    }

    [Test]
    public void AddressThatWasCopied_StaysWithItsHolder()
    {
        Service[] holder = [Balancer("b")];
        Settle(holder);
        Service copy = Balancer("a");
        copy.Status.LoadBalancer.Ingress = [new() { Ip = "10.0.0.1" }];
        Assert.That(Settle([copy, holder[0]]), Is.EqualTo(["10.0.0.2", "10.0.0.1"]));
    }

    [Test]
    public void Addresses_AreTakenBack_WhenTypeOrPoolChanges()
    {
        Service[] services = [Balancer("a"), Balancer("b")];
        Settle(services);
        services[0].Spec.Type = "ClusterIP";
        Assert.That(Settle(services), Is.EqualTo(["", "10.0.0.2"]));
        Assert.That(services[0].Status.Conditions, Is.Null.Or.Empty);
        Assert.That(Settle(services, "10.1.0.1"), Is.EqualTo(["", "10.1.0.1"]));
        Assert.That(Settle(services, ""), Is.EqualTo(["", ""]));
    }

    private static Service Balancer(string name, string asked = "") => new()
    {
        Metadata = Samples.Meta(name),
        Spec = { Type = "LoadBalancer", IpFamilies = ["IPv4"], LoadBalancerIP = asked },
    };

    private static Plan PlanOf(Service[] services, string pool = Pool) => BalancerPlan.Of(
        pool.Length > 0 ? BalancerAddresses.Parse(pool) : BalancerAddresses.Empty, services, DateTimeOffset.UnixEpoch);

    /// <summary>Only the first write of each plan succeeds, and still no address is given twice.</summary>
    private static string[] Settle(Service[] services, string pool = Pool)
    {
        for (int round = 0; PlanOf(services, pool).Writes is [{ Target: Service written }, ..]; round++)
        {
            Assert.That(round, Is.LessThan(20));
            Array.Find(services, service => service.Metadata.Name == written.Metadata.Name)!.Status = written.Status;
            Assert.That(services.SelectMany(BalancerStatus.GivenTo), Is.Unique);
        }

        return [.. services.Select(static service => string.Join(',', BalancerStatus.AddressesOf(service)))];
    }
}
