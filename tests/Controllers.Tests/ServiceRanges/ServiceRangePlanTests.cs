using Keelson.Controllers.Plans;
using Keelson.Controllers.ServiceRanges;
using Keelson.Objects.NetworkingV1;

namespace Keelson.Controllers.Tests.ServiceRanges;

/// <summary>Goal: a deleted range goes when no address depends on it, and not before.</summary>
public sealed class ServiceRangePlanTests
{
    private static readonly DateTimeOffset Deleted = DateTimeOffset.UnixEpoch.AddDays(1);

    [TestCase("10.0.0.9", "10.1.0.0/24", false, true)]
    [TestCase("10.0.0.9", "10.0.0.0/28", false, false)]
    [TestCase("10.0.0.15", "10.0.0.0/28", false, true)]
    [TestCase("10.0.0.16", "10.0.0.16/28", false, true)]
    [TestCase("10.0.0.9", "10.0.0.0/16", true, true)]
    [TestCase("10.2.0.9", "10.1.0.0/24", false, false)]
    [TestCase("fd00::9", "10.0.0.0/16", false, true)]
    public void DeletedRange_WaitsForAddressesThatNoOtherCovers(
        string address, string other, bool isOtherDeleted, bool waits)
    {
        ServiceCIDR range = Range(isDeleted: true, "10.0.0.0/24", "fd00::/112");
        var held = new IPAddress
        {
            Metadata =
            {
                Name = address,
                Labels = new() { ["ipaddress.kubernetes.io/managed-by"] = "ipallocator.k8s.io" },
            },
        };
        Plan plan = ServiceRangePlan.Of(range, [range, Range(isOtherDeleted, other)], [held], Deleted.AddMinutes(1));
        var written = (ServiceCIDR)plan.Writes.Single().Target;
        Assert.That(written.Metadata.Finalizers, Has.Count.EqualTo(waits ? 1 : 0));
        Assert.That(written.Status.Conditions?.Single().Reason, Is.EqualTo(waits ? "Terminating" : null));
    }

    [Test]
    public void DeletedRange_WaitsUntilAllServersKnow()
    {
        ServiceCIDR range = Range(isDeleted: true, "10.0.0.0/24");
        Plan plan = ServiceRangePlan.Of(range, [range], [], Deleted.AddSeconds(3));
        Assert.That((plan.Writes.Count, plan.RequeueAfter), Is.EqualTo((0, (TimeSpan?)TimeSpan.FromSeconds(7))));
    }

    private static ServiceCIDR Range(bool isDeleted, params string[] networks) => new()
    {
        Metadata =
        {
            Name = networks[0],
            DeletionTimestamp = isDeleted ? Deleted : null,
            Finalizers = [ServiceRangePlan.Finalizer],
        },
        Spec = { Cidrs = [.. networks] },
    };
}
