using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.StatefulSets;

/// <summary>
/// The volume claims of a StatefulSet's pods (kubernetes, pkg/controller/statefulset/stateful_pod_control.go). None is
/// deleted here: the retention policy says who owns them, and the garbage collector does the rest.
/// </summary>
/// <param name="set">With the templates and the policy.</param>
/// <param name="find">Any claim in its namespace, by name.</param>
internal sealed class StatefulClaims(StatefulSet set, Func<string, PersistentVolumeClaim?> find)
{
    private IEnumerable<PersistentVolumeClaim> Templates =>
        (set.Spec.VolumeClaimTemplates ?? []).DistinctBy(static template => template.Metadata.Name);

    private bool DeletesWithSet => set.Spec.PersistentVolumeClaimRetentionPolicy?.WhenDeleted == "Delete";

    private bool DeletesWithPod => set.Spec.PersistentVolumeClaimRetentionPolicy?.WhenScaled == "Delete";

    public static string NameOf(PersistentVolumeClaim template, Pod pod) =>
        $"{template.Metadata.Name}-{pod.Metadata.Name}";

    /// <summary>A claim belongs to an earlier pod of this name, and will be collected.</summary>
    public bool AreStale(Pod pod) => DeletesWithPod && Existing(pod).Any(claim => HasStaleOwner(claim, pod));

    /// <summary>The name of a claim that is being deleted; null if none is.</summary>
    public string? FindTerminating(Pod pod) =>
        Existing(pod).FirstOrDefault(static claim => claim.Metadata.DeletionTimestamp is not null)?.Metadata.Name;

    public IEnumerable<Write> CreateMissing(Pod pod) =>
        Templates.Where(template => find(NameOf(template, pod)) is null).Select(template => Create(template, pod));

    /// <summary>Gives the claims the owner that the policy asks for, unless another controller has them.</summary>
    public IEnumerable<Write> Retain(Pod pod)
    {
        bool IsCurrent(PersistentVolumeClaim claim) => !HasStaleOwner(claim, set) && !HasStaleOwner(claim, pod);
        foreach (PersistentVolumeClaim claim in Existing(pod).Where(IsCurrent))
        {
            List<OwnerReference> before = claim.Metadata.OwnerReferences ?? [];
            List<OwnerReference> after =
                before.FindAll(reference => !Refers(reference, set) && !Refers(reference, pod));
            if (!after.Exists(static reference => reference.Controller == true))
            {
                after.AddRange(OwnersFor(pod));
            }

            if (before.Count != after.Count
                || !after.TrueForAll(reference => before.Exists(other => other.DeepEquals(reference))))
            {
                KubernetesObject copy = claim.Clone();
                copy.Metadata.OwnerReferences = after;
                yield return new Write.Update(copy);
            }
        }
    }

    /// <summary>A warning for each claim that the policy cannot apply to.</summary>
    public IEnumerable<PlannedEvent> Conflicts(Pod pod) => Existing(pod)
        .Where(claim => (DeletesWithSet || DeletesWithPod)
            && OwnerReferences.ControllerOf(claim) is { } other && !Refers(other, set) && !Refers(other, pod))
        .Select(claim => PlannedEvent.Warning(
            set,
            "ConflictingController",
            $"PersistentVolumeClaim {claim.Metadata.Name} has a conflicting OwnerReference that acts as a manging "
            + "controller, the retention policy is ignored for this claim"));

    private static bool Refers(OwnerReference reference, KubernetesObject owner) =>
        reference.Kind == owner.Kind.Name && reference.ApiVersion == owner.Kind.ApiVersion
        && reference.Name == owner.Metadata.Name;

    private static bool HasStaleOwner(PersistentVolumeClaim claim, KubernetesObject owner) =>
        claim.Metadata.OwnerReferences?.Exists(reference => Refers(reference, owner)
            && reference.Uid != owner.Metadata.Uid) == true;

    private IEnumerable<PersistentVolumeClaim> Existing(Pod pod) =>
        Templates.Select(template => find(NameOf(template, pod))).OfType<PersistentVolumeClaim>();

    private List<OwnerReference> OwnersFor(Pod pod) =>
        DeletesWithPod && !Ordinals.Of(set).Has(Ordinals.In(set, pod)) ? [OwnerReferences.ReferenceTo(pod)]
        : DeletesWithSet ? [OwnerReferences.ReferenceTo(set)]
        : [];

    private Write.Create Create(PersistentVolumeClaim template, Pod pod)
    {
        KubernetesObject claim = template.Clone();
        claim.Metadata.Name = NameOf(template, pod);
        claim.Metadata.Namespace = set.Metadata.Namespace;
        foreach ((string key, string value) in set.Spec.Selector?.MatchLabels ?? [])
        {
            (claim.Metadata.Labels ??= [])[key] = value;
        }

        if (DeletesWithSet && OwnerReferences.ControllerOf(claim) is null)
        {
            (claim.Metadata.OwnerReferences ??= []).AddRange(OwnersFor(pod));
        }

        string what = $"create Claim {claim.Metadata.Name}";
        string whose = $"Pod {pod.Metadata.Name} in StatefulSet {set.Metadata.Name}";
        return new Write.Create(claim)
        {
            Done = PlannedEvent.Normal(set, "SuccessfulCreate", $"{what} {whose} success"),
            Refused =
                PlannedEvent.Warning(set, "FailedCreate", $"{what} for {whose} failed error: {PlannedEvent.Detail}"),
        };
    }
}
