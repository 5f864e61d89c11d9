using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NodeV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// A pod with a runtime class needs the nodes that have it, and what the runtime itself uses (kubernetes,
/// plugin/pkg/admission/runtimeclass).
/// </summary>
internal sealed class PodRuntimeClass(ObjectStorage storage) : PodPlugin, IAdmissionPlugin
{
    private readonly ObjectLookup<RuntimeClass> _classes = new(storage);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsCreate: true, Value: Pod { Spec.RuntimeClassName: null or "" } pod }
            ? new(AddOverhead(pod, overhead: null))
            : default;

    protected override async ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request)
    {
        string name = pod.Spec.RuntimeClassName ?? "";
        if (name.Length == 0)
        {
            return null;
        }

        ApiResult<Found<RuntimeClass>> found = await _classes.FindAsync(request, "", name);
        return !found.IsOK ? found.Error
            : found.Value.Value is not { } value ? Refuse(pod, $"pod rejected: RuntimeClass \"{name}\" not found")
            : AddOverhead(pod, value.Overhead?.PodFixed) ?? AddScheduling(pod, value.Scheduling);
    }

    private static StatusError? AddOverhead(Pod pod, Dictionary<string, Quantity>? overhead)
    {
        if (overhead is not { Count: > 0 })
        {
            return pod.Spec.Overhead is { Count: > 0 }
                ? Refuse(pod, "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")
                : null;
        }

        bool isAnother = pod.Spec.Overhead is { Count: > 0 } own
            && (own.Count != overhead.Count
                || own.Any(pair => !overhead.TryGetValue(pair.Key, out Quantity amount) || amount != pair.Value));
        if (isAnother)
        {
            return Refuse(pod, "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
        }

        pod.Spec.Overhead = new Dictionary<string, Quantity>(overhead);
        return null;
    }

    private static StatusError? AddScheduling(Pod pod, Scheduling? scheduling)
    {
        foreach ((string label, string value) in scheduling?.NodeSelector ?? [])
        {
            pod.Spec.NodeSelector ??= [];
            if (!pod.Spec.NodeSelector.TryAdd(label, value) && pod.Spec.NodeSelector[label] != value)
            {
                return Refuse(
                    pod,
                    $"conflict: runtimeClass.scheduling.nodeSelector[{label}] = {value}; "
                    + $"pod.spec.nodeSelector[{label}] = {pod.Spec.NodeSelector[label]}");
            }
        }

        if (scheduling is not null)
        {
            IEnumerable<Toleration> added =
                (scheduling.Tolerations ?? []).Select(static toleration => toleration.Clone());
            pod.Spec.Tolerations = TolerationSets.Widest([.. pod.Spec.Tolerations ?? [], .. added]);
        }

        return null;
    }
}
