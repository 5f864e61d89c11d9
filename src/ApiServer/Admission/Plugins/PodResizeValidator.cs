using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>Refuses a resize that the node could never grant (kubernetes, plugin/pkg/admission/podresize).</summary>
internal sealed class PodResizeValidator(ObjectStorage storage) : ResizePlugin(storage, Feature.ResizeAdmission)
{
    private static readonly string[] Resizable = ["cpu", "memory"];

    protected override async ValueTask<StatusError?> CheckAsync(AdmissionRequest request, PodSpec spec, PodSpec before)
    {
        ApiResult<Node> node = await ReadNodeAsync(request, spec.NodeName);
        StatusError? error =
            node.IsOK ? CheckSystem(request, node.Value) ?? CheckRoom(request, spec, node.Value) : node.Error;
        if (error is { Code: 403 } && !request.Write.Features.Has(Feature.StrictResizeAdmission))
        {
            request.Warn($"{error.Message} (a new cluster refuses this)");
            return null;
        }

        return error;
    }

    private static StatusError? CheckSystem(AdmissionRequest request, Node node) =>
        node.Metadata.Labels?.GetValueOrDefault(WellKnown.OSLabel) is { } system and not "linux"
            ? Refuse(
                request,
                "UnsupportedPlatform",
                $"pod resize is only supported on linux nodes, node \"{node.Metadata.Name}\" is \"{system}\"")
            : null;

    private static StatusError? CheckRoom(AdmissionRequest request, PodSpec spec, Node node)
    {
        Dictionary<string, Quantity> requests = PodResources.SumRequests(spec);
        string lacking = string.Join(
            "; ",
            from name in Resizable
            let asked = requests.GetValueOrDefault(name)
            let room = node.Status.Allocatable?.GetValueOrDefault(name) ?? default
            where asked > room
            select $"{name}, requested: {PodResources.Count(name, asked)}, "
                + $"allocatable: {PodResources.Count(name, room)}");
        return lacking.Length == 0 ? null
            : Refuse(request, "NodeCapacity", $"node didn't have enough allocatable resources: {lacking}");
    }

    private static StatusError Refuse(AdmissionRequest request, string cause, string why) =>
        request.Forbid(why) with { Causes = [new() { Reason = cause }] };
}
