using Keelson.ApiServer.Requests;
using Keelson.ApiServer.WatchCache;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Quotas;

/// <summary>
/// Gives containers the defaults of their namespace's limit ranges, and refuses pods and volume claims outside of their
/// bounds (kubernetes, plugin/pkg/admission/limitranger).
/// </summary>
internal sealed class LimitRanger(ObjectCache<LimitRange> ranges) : IAdmissionPlugin
{
    private const string Annotation = "kubernetes.io/limit-ranger";

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        if (request.Value is Pod pod)
        {
            foreach (LimitRange range in RangesOf(request))
            {
                Complete(pod, range.Spec.Limits?.FindAll(static item => item.Type == "Container") ?? []);
            }
        }

        return default;
    }

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request)
    {
        foreach (LimitRange range in RangesOf(request))
        {
            string[] errors =
                [.. (range.Spec.Limits ?? []).SelectMany(item => LimitBounds.Check(item, request.Value)).Distinct()];
            if (errors.Length > 0)
            {
                return new(request.Forbid(errors is [var only] ? only : $"[{string.Join(", ", errors)}]"));
            }
        }

        return default;
    }

    private static void Complete(Pod pod, List<LimitRangeItem> items)
    {
        // Of two defaults in one range the later wins.
        items.Reverse();
        List<string> notes = [];
        IEnumerable<(Container, string)> containers = (pod.Spec.Containers ?? [])
            .Select(container => (container, "container"))
            .Concat((pod.Spec.InitContainers ?? []).Select(static container => (container, "init container")));
        foreach ((Container container, string role) in containers)
        {
            ResourceRequirements own = container.Resources;
            own.Requests =
                Add(own.Requests, static item => item.DefaultRequest, $"request for {role} {container.Name}");
            own.Limits = Add(own.Limits, static item => item.Default, $"limit for {role} {container.Name}");
        }

        if (notes.Count > 0)
        {
            (pod.Metadata.Annotations ??= [])[Annotation] = $"LimitRanger plugin set: {string.Join("; ", notes)}";
        }

        Dictionary<string, Quantity>? Add(
            Dictionary<string, Quantity>? amounts, Func<LimitRangeItem, Dictionary<string, Quantity>?> of, string note)
        {
            SortedSet<string> added = new(StringComparer.Ordinal);
            foreach ((string name, Quantity amount) in items.SelectMany(item => of(item) ?? []))
            {
                if ((amounts ??= []).TryAdd(name, amount))
                {
                    added.Add(name);
                }
            }

            if (added.Count > 0)
            {
                notes.Add($"{string.Join(", ", added)} {note}");
            }

            return amounts;
        }
    }

    /// <summary>An object that is being deleted may be changed, or its finalizers could not be removed.</summary>
    private IReadOnlyList<LimitRange> RangesOf(AdmissionRequest request) =>
        (request.Value, request.Write.Subresource, request.IsCreate)
            is (Pod, "", true) or (Pod, "resize", _) or (PersistentVolumeClaim, "", _)
        && !request.IsDelete && request.Before?.Metadata.DeletionTimestamp is null
            ? ranges.In(request.Value.Metadata.Namespace)
            : [];
}
