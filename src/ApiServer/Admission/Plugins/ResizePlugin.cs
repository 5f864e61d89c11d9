using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>Base of the plugins that compare the resize of a bound pod with its node.</summary>
/// <param name="feature">Turns the plugin on.</param>
internal abstract class ResizePlugin(ObjectStorage storage, Feature feature) : IAdmissionPlugin
{
    private readonly ObjectReader _objects = new(storage);

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { Write.Subresource: "resize", Value: Pod { Spec.NodeName.Length: > 0 } pod, Before: Pod before }
        && request.Write.Features.Has(feature) && pod.Metadata.Generation != before.Metadata.Generation
            ? CheckAsync(request, pod.Spec, before.Spec)
            : default;

    protected abstract ValueTask<StatusError?> CheckAsync(AdmissionRequest request, PodSpec spec, PodSpec before);

    /// <summary>The node is no condition of the write: its status changes often, and it has the last word.</summary>
    protected async ValueTask<ApiResult<Node>> ReadNodeAsync(AdmissionRequest request, string name)
    {
        ApiResult<KubernetesObject> read =
            await _objects.ReadAsync(Node.Definition, "", name, request.Write.Cancellation);
        return read.IsOK ? (Node)read.Value
            : read.Error.Code == 404 ? request.Forbid($"node \"{name}\" not found")
            : read.Error;
    }
}
