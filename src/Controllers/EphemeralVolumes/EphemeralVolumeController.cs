using Keelson.Client.Caches;
using Keelson.Controllers.Loop;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.Controllers.EphemeralVolumes;

/// <summary>
/// Makes the claims of a pod's ephemeral volumes (kubernetes, pkg/controller/volume/ephemeral). They belong to the pod,
/// so the garbage collector deletes them with it.
/// </summary>
internal sealed class EphemeralVolumeController : IController
{
    private readonly ILister<Pod> _pods;
    private readonly ILister<PersistentVolumeClaim> _claims;

    public EphemeralVolumeController(Watches watches)
    {
        Func<PersistentVolumeClaim, IReadOnlyList<Pod>> podsOf = PodsByClaim.Read(watches);
        _pods = watches.Follow<Pod>(KeysOf);
        _claims = watches.Follow<PersistentVolumeClaim>(claim => podsOf(claim).SelectMany(KeysOf));
    }

    public string EventSource => "ephemeral_volume";

    public Plan PlanFor(ObjectKey key, Moment now) => _pods.Find(key.Namespace, key.Name) is { } pod
        ? Of(pod, name => _claims.Find(key.Namespace, name))
        : Plan.Nothing;

    /// <param name="pod">The one to plan for.</param>
    /// <param name="find">Any claim in its namespace, by name.</param>
    public static Plan Of(Pod pod, Func<string, PersistentVolumeClaim?> find)
    {
        List<Write> writes = [];
        foreach (Volume volume in pod.Metadata.DeletionTimestamp is null ? pod.Spec.Volumes ?? [] : [])
        {
            if (volume.Ephemeral?.VolumeClaimTemplate is not { } template)
            {
                continue;
            }

            string name = $"{pod.Metadata.Name}-{volume.Name}";
            PlannedEvent Fail(string why) =>
                PlannedEvent.Warning(pod, "FailedBinding", $"ephemeral volume {volume.Name}: {why}");
            if (find(name) is not { } claim)
            {
                writes.Add(
                    Create(pod, name, template) with { Refused = Fail($"create PVC {name}: {PlannedEvent.Detail}") });
            }
            else if (VolumeMatching.FaultOfEphemeral(pod, claim) is { } error)
            {
                return new Plan { Writes = writes, Events = [Fail(error)] };
            }
        }

        return new Plan { Writes = writes };
    }

    private static IEnumerable<ObjectKey> KeysOf(Pod pod) =>
        pod.Spec.Volumes?.Exists(static volume => volume.Ephemeral is not null) == true ? [ObjectKey.Of(pod)] : [];

    private static Write.Create Create(Pod pod, string name, PersistentVolumeClaimTemplate template) => new(
        new PersistentVolumeClaim
        {
            Metadata =
            {
                Namespace = pod.Metadata.Namespace,
                Name = name,
                Labels = template.Metadata.Labels,
                Annotations = template.Metadata.Annotations,
                OwnerReferences = [OwnerReferences.ReferenceTo(pod)],
            },
            Spec = template.Spec,
        }.Clone());
}
