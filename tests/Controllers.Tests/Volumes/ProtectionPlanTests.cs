using Keelson.Controllers.EphemeralVolumes;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.VolumeProtection;
using Keelson.Objects.CoreV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Volumes;

/// <summary>Goal: what is in use stays, and pods get and keep the claims of their ephemeral volumes.</summary>
public sealed class ProtectionPlanTests
{
    private const string OfClaim = "held=" + WellKnown.ClaimFinalizer;
    private const string OfVolume = "held=" + ProtectionPlan.VolumeFinalizer;

    [TestCase("data", null, "data " + OfClaim)]
    [TestCase("data " + OfClaim, null, "")]
    [TestCase("data ending held=other", null, "")]
    [TestCase("data ending " + OfClaim, null, "no pod; data")]
    [TestCase("data ending " + OfClaim, "Pending", "no pod; data")]
    [TestCase("data ending " + OfClaim, "ready", "")]
    [TestCase("data ending " + OfClaim, "Succeeded", "")]
    public void Claim_StaysWhileAPodOnANodeNamesIt(string claim, string? pod, string expected)
    {
        Plan plan = ProtectionPlan.Of(
            [VolumeSamples.Claim(claim)], _ => pod is null ? [] : [VolumeSamples.PodOf("data", state: pod)]);
        Assert.That(VolumeSamples.Describe(plan), Is.EqualTo(expected));
    }

    [TestCase("data", true)]
    [TestCase("other", false)]
    public void Pod_ThatOnlyTheServerKnows_StopsThePlan(string named, bool stops)
    {
        Plan plan = ProtectionPlan.Of([VolumeSamples.Claim($"data ending {OfClaim}")], static _ => []);
        Assert.That(((Write.ConfirmNone)plan.Writes[0]).Where!(VolumeSamples.PodOf(named)), Is.EqualTo(stops));
    }

    [TestCase("a", "a " + OfVolume)]
    [TestCase("a Bound ending " + OfVolume, "")]
    [TestCase("a Released ending " + OfVolume, "a")]
    public void Volume_StaysWhileItIsBound(string volume, string expected) =>
        Assert.That(VolumeSamples.Describe(ProtectionPlan.Of(VolumeSamples.Volume(volume))), Is.EqualTo(expected));

    [TestCase("gold", 0)]
    [TestCase("silver", 1)]
    public void AttributesClass_StaysWhileItIsNamed(string used, int writes)
    {
        var gold = new VolumeAttributesClass { Metadata = Samples.Meta("gold") };
        gold.Metadata.DeletionTimestamp = Samples.Now;
        gold.Metadata.Finalizers = [ProtectionPlan.AttributesFinalizer];
        Assert.That(ProtectionPlan.Of(gold, [used]).Writes, Has.Count.EqualTo(writes));
    }

    [Test]
    public void EphemeralVolume_GetsOneClaim_ThatGoesWhenTheNodeHasLetThePodGo()
    {
        Pod pod = PodWithEphemeralVolume();
        var claim = (PersistentVolumeClaim)EphemeralVolumeController.Of(pod, static _ => null).Writes.Single().Target;
        Assert.That(claim.Metadata.Name, Is.EqualTo("one-scratch"));
        Assert.That(VolumeSamples.Describe(EphemeralVolumeController.Of(pod, _ => claim)), Is.Empty);

        (claim.Metadata.DeletionTimestamp, claim.Metadata.Finalizers) = (Samples.Now, [WellKnown.ClaimFinalizer]);
        (pod.Metadata.DeletionTimestamp, pod.Metadata.DeletionGracePeriodSeconds) = (Samples.Now, 30);
        Assert.That(ProtectionPlan.Of([claim], _ => [pod]).Writes, Is.Empty);
        pod.Metadata.DeletionGracePeriodSeconds = 0;
        Assert.That(ProtectionPlan.Of([claim], _ => [pod]).Writes, Is.Not.Empty);
        Assert.That(EphemeralVolumeController.Of(pod, static _ => null).Writes, Is.Empty);
    }

    [Test]
    public void EphemeralVolume_DoesNotTakeAnothersClaim() => Assert.That(
        VolumeSamples.Describe(EphemeralVolumeController.Of(PodWithEphemeralVolume(), VolumeSamples.Claim)),
        Is.EqualTo("FailedBinding"));

    private static Pod PodWithEphemeralVolume()
    {
        Pod pod = Samples.Pod("one");
        var template = new PersistentVolumeClaimTemplate { Spec = VolumeSamples.Claim("any").Spec };
        pod.Spec.Volumes = [new() { Name = "scratch", Ephemeral = new() { VolumeClaimTemplate = template } }];
        return pod;
    }
}
