using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.VolumeBinding;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.Tests.Volumes;

/// <summary>Goal: claims and volumes in each state get upstream's next write, and its events.</summary>
public sealed class BinderPlanTests
{
    private const string Classes =
        "plain; late late; disks by=disk.example.org; lazy late by=disk.example.org; aws by=kubernetes.io/aws-ebs";

    [TestCase("data 2Gi", "a 1Gi; b 5Gi; c 3Gi", "c claim=data chosen")]
    [TestCase("data", "a 1Gi modes=RWO,RWX; b 9Gi", "b claim=data chosen")]
    [TestCase("data label=ssd", "a; b 2Gi label=ssd", "b claim=data chosen")]
    [TestCase("data", "a; b 9Gi for=data class=other", "b claim=data")]
    [TestCase("data 2Gi", "a 1Gi for=data", "FailedBinding")]
    [TestCase("data", "b ending; c block; d modes=RWX; e class=x; f for=x; g earlier=data", "FailedBinding")]
    [TestCase("data", "a Pending new", "")]
    [TestCase("data class=disks", "a Pending class=disks", "data class=disks asks=disk.example.org")]
    [TestCase("data", "a claim=data", "a Bound; data volume=a complete chosen")]
    [TestCase("data volume=a complete", "a 3Gi Bound claim=data", "data Bound 3Gi")]
    [TestCase("data Bound volume=a complete", "a 3Gi Bound claim=data", "")]
    [TestCase("data volume=a label=ssd", "a", "a claim=data chosen")]
    [TestCase("data volume=a", "a Bound claim=data", "data volume=a complete")]
    [TestCase("data volume=a", "b", "")]
    [TestCase("data volume=a", "a claim=other", "FailedBinding")]
    [TestCase("data Bound volume=a complete", "", "no a; data Lost; ClaimLost")]
    [TestCase("data Bound complete", "", "data Lost; ClaimLost")]
    [TestCase("data Lost volume=a complete", "", "")]
    [TestCase("data Lost volume=a complete", "a", "a claim=data chosen")]
    [TestCase("data Bound volume=a complete", "a claim=other", "data Lost; ClaimMisbound")]
    [TestCase("data class=missing", "", "ProvisioningFailed")]
    [TestCase("data class=plain", "", "ProvisioningFailed")]
    [TestCase("data class=late", "a class=late", "WaitForFirstConsumer")]
    [TestCase("data class=late", "a class=late for=data", "a claim=data")]
    [TestCase("data class=disks", "", "data class=disks asks=disk.example.org")]
    [TestCase("data class=disks asks=disk.example.org", "", "ExternalProvisioning")]
    [TestCase("data class=lazy", "", "WaitForFirstConsumer")]
    [TestCase("data class=lazy node=n", "", "data class=lazy node=n asks=disk.example.org")]
    [TestCase("data class=aws", "", "data class=aws asks=ebs.csi.aws.com")]
    public void Claim_GetsTheNextStep(string claim, string volumes, string expected) =>
        Assert.That(VolumeSamples.Describe(PlanOf(claim, volumes, Classes)), Is.EqualTo(expected));

    [TestCase("data", "", "a; b default", "data class=b")]
    [TestCase("data", "", "standard default by=volumes.keelson/directory; zfs default", "data class=zfs")]
    [TestCase("data", "v", "b default", "v claim=data chosen")]
    [TestCase("data class=", "", "b default", "FailedBinding")]
    public void ClaimWithoutClass_GetsADefaultThatCameLater(
        string claim, string volumes, string classes, string expected) =>
        Assert.That(VolumeSamples.Describe(PlanOf(claim, volumes, classes)), Is.EqualTo(expected));

    [TestCase("a ending", "the volume is marked for deletion \"a\"")]
    [TestCase("a 1Mi", "requested PV is too small")]
    [TestCase("a class=x", "storageClassName does not match")]
    [TestCase("a block", "incompatible volumeMode")]
    [TestCase("a modes=RWX", "incompatible accessMode")]
    public void NamedVolume_ThatDoesNotFit_IsExplained(string volume, string why) => Assert.That(
        PlanText.EventsOf(PlanOf("data volume=a", volume, "")),
        Is.EqualTo(new[] { $"Warning VolumeMismatch Cannot bind to requested volume \"a\": {why}" }));

    [Test]
    public void WaitingClaim_NamesItsPods_AndSaysSoAgainBeforeTheEventExpires()
    {
        Pod[] pods = [VolumeSamples.PodOf("data", "b", "Pending"), VolumeSamples.PodOf("data", "a", "Pending")];
        Plan plan = ClaimPlan.Of(
            VolumeSamples.Claim("data class=late"), new([], [VolumeSamples.Class("late late")], pods), Samples.Now);
        Assert.That(plan.Events.Single().Message, Is.EqualTo("waiting for pods a,b to be scheduled"));
        Assert.That(plan.RequeueAfter, Is.LessThan(TimeSpan.FromHours(1)));
    }

    [TestCase("a Pending", null, "a Available")]
    [TestCase("a Released for=data", null, "a Available")]
    [TestCase("a claim=data", "data", "")]
    [TestCase("a claim=data", "data block", "VolumeMismatch; VolumeMismatch")]
    [TestCase("a Pending claim=data", "data volume=a", "a Bound")]
    [TestCase("a Bound claim=data", null, "no data; a Released")]
    [TestCase("a Bound earlier=data", "data volume=a", "no data; a Released")]
    [TestCase("a Released claim=data", null, "")]
    [TestCase("a claim=data chosen", "data volume=b", "a")]
    [TestCase("a claim=data", "data volume=b", "a for=data")]
    [TestCase("a claim=data maker=disk.example.org policy=Delete", "data volume=b", "a Released")]
    [TestCase("a Released claim=data policy=Delete maker=disk.example.org path=/tmp/a", null, "")]
    [TestCase("a Released claim=data policy=Delete csi", null, "")]
    [TestCase("a Released claim=data policy=Delete path=/tmp/a", null, "no data; delete a")]
    [TestCase("a Released claim=data policy=Delete path=/srv", null, "no data; a Failed; VolumeFailedDelete")]
    [TestCase("a Released claim=data policy=Recycle", null, "no data; a Failed; VolumeFailedRecycle")]
    [TestCase("a Failed claim=data policy=Delete path=/srv", null, "")]
    public void Volume_GetsItsPhase(string volume, string? claim, string expected)
    {
        Plan plan = VolumePhasePlan.Of(VolumeSamples.Volume(volume), claim is null ? null : VolumeSamples.Claim(claim));
        Assert.That(VolumeSamples.Describe(plan), Is.EqualTo(expected));
    }

    [TestCase("data 2Gi Bound", "ExternalExpanding")]
    [TestCase("data 1Gi Bound", "")]
    [TestCase("data 2Gi", "")]
    public void Claim_ThatWantsMore_IsToldToWait(string claim, string expected) =>
        Assert.That(VolumeSamples.Describe(ExpandController.Of(VolumeSamples.Claim(claim))), Is.EqualTo(expected));

    private static Plan PlanOf(string claim, string volumes, string classes) => ClaimPlan.Of(
        VolumeSamples.Claim(claim),
        new(VolumeSamples.All(volumes, VolumeSamples.Volume), VolumeSamples.All(classes, VolumeSamples.Class), []),
        Samples.Now);
}
