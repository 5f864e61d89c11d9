using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Validation;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>
/// A pod that asks for a GPU or the like tolerates the taint of that name (kubernetes,
/// plugin/pkg/admission/extendedresourcetoleration).
/// </summary>
internal sealed class ExtendedResourceToleration : PodPlugin
{
    protected override ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request) => new(Complete(pod));

    protected override StatusError? Update(Pod pod, Pod before) => Complete(pod);

    private static StatusError? Complete(Pod pod)
    {
        foreach (string resource in PodParts.ContainersOf(pod)
            .SelectMany(static container => (container.Resources.Requests ?? []).Keys)
            .Where(ResourceRules.IsExtended).Order(StringComparer.Ordinal))
        {
            var wanted = new Toleration { Key = resource, Operator = "Exists", Effect = "NoSchedule" };
            if (!(pod.Spec.Tolerations ??= []).Exists(own => own.DeepEquals(wanted)))
            {
                pod.Spec.Tolerations.Add(wanted);
            }
        }

        return null;
    }
}
