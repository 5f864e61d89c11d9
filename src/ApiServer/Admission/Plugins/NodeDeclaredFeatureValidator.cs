using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Refuses a resize that needs a feature which the pod's node does not declare (kubernetes,
/// plugin/pkg/admission/nodedeclaredfeatures). No other update of a pod needs one. Upgraded clusters get no leniency:
/// they never had such resizes, and their older nodes would ignore them.
/// </summary>
internal sealed class NodeDeclaredFeatureValidator(ObjectStorage storage)
    : ResizePlugin(storage, Feature.NodeDeclaredFeatures)
{
    protected override async ValueTask<StatusError?> CheckAsync(AdmissionRequest request, PodSpec spec, PodSpec before)
    {
        string[] needed = [.. FeaturesFor(spec, before)];
        if (needed.Length == 0)
        {
            return null;
        }

        ApiResult<Node> node = await ReadNodeAsync(request, spec.NodeName);
        if (!node.IsOK)
        {
            return node.Error;
        }

        string missing = string.Join(", ", needed.Except(node.Value.Status.DeclaredFeatures ?? []));
        return missing.Length == 0 ? null : request.Forbid(
            $"pod update requires features {missing} which are not available on node \"{spec.NodeName}\"");
    }

    /// <summary>component-helpers, nodedeclaredfeatures/features/inplacepodresize.</summary>
    private static IEnumerable<string> FeaturesFor(PodSpec spec, PodSpec before)
    {
        if (!(spec.Resources ?? new()).DeepEquals(before.Resources ?? new()))
        {
            yield return WellKnown.PodResizeFeature;
        }

        if ((spec.InitContainers ?? []).Zip(before.InitContainers ?? []).Any(static pair =>
            pair.First.RestartPolicy != "Always" && !pair.First.Resources.DeepEquals(pair.Second.Resources)))
        {
            yield return WellKnown.InitContainerResizeFeature;
        }
    }
}
