using Keelson.Controllers.History;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Controllers.StatefulSets;

/// <summary>
/// The identity of a StatefulSet's pods, and the writes of them with their events (kubernetes,
/// pkg/controller/statefulset: stateful_set_utils.go, stateful_pod_control.go).
/// </summary>
internal static class StatefulPods
{
    public static Pod Of(StatefulSet set, long ordinal, string revision, PodTemplateSpec template)
    {
        Pod pod = PodsToCreate.Of(set, template);
        pod.Metadata.Name = Ordinals.NameOf(set, ordinal);
        pod.Spec.Hostname = pod.Metadata.Name;
        pod.Spec.Subdomain = set.Spec.ServiceName;
        (pod.Metadata.Labels ??= [])[ControllerRevisions.PodLabel] = revision;
        Label(set, pod);
        Mount(set, pod);
        return pod;
    }

    public static Write Create(StatefulSet set, Pod pod) => WithEvents(new Write.Create(pod), set, pod, "Create");

    public static Write Delete(StatefulSet set, Pod pod) => WithEvents(new Write.Delete(pod), set, pod, "Delete");

    /// <summary>
    /// For a pod that was adopted or relabelled. The server refuses other volumes, and the event says so.
    /// </summary>
    public static IEnumerable<Write> Repair(StatefulSet set, Pod pod)
    {
        bool hasVolumes = (set.Spec.VolumeClaimTemplates ?? []).TrueForAll(template =>
            pod.Spec.Volumes?.Find(volume => volume.Name == template.Metadata.Name)?.PersistentVolumeClaim?.ClaimName
            == StatefulClaims.NameOf(template, pod));
        if (hasVolumes && pod.Metadata.Labels?.GetValueOrDefault(WellKnown.StatefulPodLabel) == pod.Metadata.Name)
        {
            return [];
        }

        var copy = (Pod)pod.Clone();
        Label(set, copy);
        if (!hasVolumes)
        {
            Mount(set, copy);
        }

        return [WithEvents(new Write.Update(copy), set, pod, "Update")];
    }

    /// <summary>The write, with the events that say what was done to the pod: "Create", "Update" or "Delete".</summary>
    public static Write WithEvents(Write write, StatefulSet set, Pod pod, string verb)
    {
        string what = $"{char.ToLowerInvariant(verb[0])}{verb[1..]} Pod {pod.Metadata.Name} "
            + $"in StatefulSet {set.Metadata.Name}";
        return write with
        {
            Done = PlannedEvent.Normal(set, $"Successful{verb}", $"{what} successful"),
            Refused = PlannedEvent.Warning(set, $"Failed{verb}", $"{what} failed error: {PlannedEvent.Detail}"),
        };
    }

    private static void Label(StatefulSet set, Pod pod)
    {
        (pod.Metadata.Labels ??= [])[WellKnown.StatefulPodLabel] = pod.Metadata.Name;
        pod.Metadata.Labels["apps.kubernetes.io/pod-index"] =
            Ordinals.In(set, pod).ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>A claim takes the place of the template's volume of the same name.</summary>
    private static void Mount(StatefulSet set, Pod pod)
    {
        if (set.Spec.VolumeClaimTemplates is { Count: > 0 } templates)
        {
            IEnumerable<Volume> claimed = templates.Select(template => new Volume
            {
                Name = template.Metadata.Name,
                PersistentVolumeClaim = new() { ClaimName = StatefulClaims.NameOf(template, pod) },
            });
            pod.Spec.Volumes = [.. claimed.UnionBy(pod.Spec.Volumes ?? [], static volume => volume.Name)];
        }
    }
}
