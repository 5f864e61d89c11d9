using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Controllers.Tests.World;
using Keelson.Controllers.VolumeBinding;
using Keelson.Controllers.VolumeProtection;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Selection;
using Keelson.Objects.StorageV1;

namespace Keelson.Controllers.Tests.Volumes;

/// <summary>
/// Goal: no volume is bound to two claims, none is released while its claim needs it, and from any state the plans end.
/// Method: users create and delete at random; plans see old states of each kind, and stop after any write.
/// </summary>
public sealed class BindingPropertyTests
{
    private const int Steps = 400;
    private const int RoundsMax = 30;

    private static readonly StorageClass[] Classes = [VolumeSamples.Class("x")];

    private Dictionary<string, KubernetesObject> _stored = [];
    private int _version;

    [Test]
    public void Plans_NeverShareAVolume_AndEnd([Range(1, 60)] int seed)
    {
        var random = new Random(seed);
        _stored = [];
        PersistentVolumeClaim[] claims = [];
        PersistentVolume[] volumes = [];
        for (int step = 0; step < Steps; step++)
        {
            ActAsUser(random);
            if (random.Next(4) == 0)
            {
                claims = All<PersistentVolumeClaim>();
            }

            if (random.Next(4) == 0)
            {
                volumes = All<PersistentVolume>();
            }

            if (PlansOf(claims, volumes).Where(static plan => plan.Writes.Count > 0).ToArray() is [_, ..] plans)
            {
                Apply(plans[random.Next(plans.Length)].Writes.Take(random.Next(1, 4)));
            }
        }

        for (int round = 0; Settle(); round++)
        {
            Assert.That(round, Is.LessThan(RoundsMax), "there is no end");
        }

        foreach (PersistentVolumeClaim claim in All<PersistentVolumeClaim>())
        {
            bool hasOffer = All<PersistentVolume>().Any(volume => VolumeMatching.Suits(volume, claim)
                && (claim.Spec.VolumeName.Length == 0 || claim.Spec.VolumeName == volume.Metadata.Name));
            Assert.That(claim.Status.Phase == "Bound" || !hasOffer, $"{claim.Metadata.Name} waits without a reason");
        }
    }

    private static IEnumerable<Plan> PlansOf(PersistentVolumeClaim[] claims, PersistentVolume[] volumes) =>
    [
        .. claims.Select(claim => ClaimPlan.Of(claim, new(volumes, Classes, []), Samples.Now)),
        .. volumes.Select(volume => VolumePhasePlan.Of(
            volume, Array.Find(claims, claim => claim.Metadata.Name == volume.Spec.ClaimRef?.Name))),
        .. volumes.Select(ProtectionPlan.Of),
        ProtectionPlan.Of(claims, static _ => []),
    ];

    private bool Settle()
    {
        Plan[] plans = [.. PlansOf(All<PersistentVolumeClaim>(), All<PersistentVolume>())];
        Array.ForEach(plans, plan => Apply(plan.Writes));
        return Array.Exists(plans, static plan => plan.Writes.Count > 0);
    }

    private T[] All<T>() => [.. _stored.Values.OfType<T>()];

    private void ActAsUser(Random random)
    {
        string Any(params string[] words) => words[random.Next(words.Length)];
        (string claim, string volume) = ($"c{random.Next(5)}", $"v{random.Next(5)}");
        string wishes = $"{Any("1Gi", "1Gi", "2Gi")} {Any("class=x", "class=x", "class=y")}";
        KubernetesObject? value = random.Next(12) switch
        {
            0 => VolumeSamples.Claim($"{claim} {wishes} {Any("free", "free", $"volume={volume}")}"),
            1 => VolumeSamples.Volume(
                $"{volume} Pending {wishes} {Any("free", $"for={claim}")} path=/tmp/a "
                + Any("policy=Retain", "policy=Delete")),
            _ => null,
        };
        if (value is not null && !_stored.ContainsKey(value.Metadata.Name))
        {
            value.Metadata.Uid = $"uid-{_version}";
            value.Metadata.Finalizers =
                [value is PersistentVolume ? ProtectionPlan.VolumeFinalizer : WellKnown.ClaimFinalizer];
            Store(value);
        }
        else if (value is PersistentVolumeClaim && random.Next(2) == 0)
        {
            Delete(_stored[claim]);
        }
    }

    /// <summary>As the server and the executor do: what fails ends the plan.</summary>
    private void Apply(IEnumerable<Write> writes)
    {
        foreach (Write write in writes.Where(static write => write is not Write.ConfirmNone))
        {
            ObjectMeta meant = write.Target.Metadata;
            KubernetesObject? found = _stored.GetValueOrDefault(meant.Name);
            if (write is Write.ConfirmAbsence
                ? found is not null && (meant.Uid.Length == 0 || meant.Uid == found.Metadata.Uid)
                : found?.Metadata.ResourceVersion != meant.ResourceVersion)
            {
                return;
            }

            if (write is Write.Delete)
            {
                Delete(found!);
            }
            else if (write is not Write.ConfirmAbsence)
            {
                Store(write.Target.Clone());
            }
        }
    }

    private void Delete(KubernetesObject value) =>
        Store(StorageWrites.Change(value, static copy => copy.Metadata.DeletionTimestamp = Samples.Now).Target);

    private void Store(KubernetesObject value)
    {
        value.Metadata.ResourceVersion = $"{++_version + 1}";
        _stored[value.Metadata.Name] = value;
        if (value.Metadata is { DeletionTimestamp: not null, Finalizers: null or [] })
        {
            _stored.Remove(value.Metadata.Name);
        }

        foreach (PersistentVolumeClaim claim in All<PersistentVolumeClaim>().Where(VolumeMatching.IsBound))
        {
            var volume = (PersistentVolume?)_stored.GetValueOrDefault(claim.Spec.VolumeName);
            Assert.That(
                (volume?.Spec.ClaimRef?.Uid, volume?.Status.Phase),
                Is.EqualTo((claim.Metadata.Uid, "Bound")),
                $"the volume of {claim.Metadata.Name}");
        }
    }
}
