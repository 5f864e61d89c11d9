using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Requests that a node answers: logs, exec, attach and port forwarding of its pods (kubernetes,
/// pkg/registry/core/pod/strategy.go: LogLocation, and others).
/// </summary>
internal sealed class ConnectVerb(ObjectStorage storage, StoredForm nodeForm, NodeClient nodes) : IResourceVerb
{
    public async ValueTask<Answer> AnswerAsync(ApiCall call, ServedKind kind)
    {
        if (call.Info.Subresource == "log" && ContainerLogOptions.Check(call) is { } invalid)
        {
            return invalid;
        }

        string name = call.Info.Name;
        byte[] key = ObjectKeys.Of(kind.Description, call.Info.Namespace, name);
        ApiResult<KeyResult> read = await storage.ReadAsync(key, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            return StatusErrors.NotFound(kind.Description, name);
        }

        return await AnswerAsync((Pod)kind.Form.Decode(stored.Value.Span, stored.ModRevision), call);
    }

    private async ValueTask<Answer> AnswerAsync(Pod pod, ApiCall call)
    {
        if (FaultOf(pod, call.Info.Subresource, call.Query("container")) is { } fault)
        {
            return StatusErrors.BadRequest(fault);
        }

        // The pod was not scheduled, so its log is empty.
        return call.Info.Subresource == "log" && pod.Spec.NodeName.Length == 0
            ? new NoContentAnswer()
            : await ForwardToNodeAsync(pod, call);
    }

    private async ValueTask<Answer> ForwardToNodeAsync(Pod pod, ApiCall call)
    {
        byte[] key = ObjectKeys.Of(Node.Definition, "", pod.Spec.NodeName);
        ApiResult<KeyResult> read = await storage.ReadAsync(key, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            // Upstream reports a missing node with the pod's kind.
            return StatusErrors.NotFound(Pod.Definition, pod.Spec.NodeName);
        }

        var node = (Node)nodeForm.Decode(stored.Value.Span, stored.ModRevision);
        return await nodes.ForwardAsync(node, pod, call) ?? NodeClient.Unreachable(pod.Spec.NodeName);
    }

    private static string? FaultOf(Pod pod, string subresource, string container) => subresource switch
    {
        "log" => FaultOf(pod, container),
        "portforward" => FaultOfNode(pod),
        _ => FaultOf(pod, container) ?? FaultOfNode(pod),
    };

    private static string? FaultOfNode(Pod pod) =>
        pod.Spec.NodeName.Length > 0 ? null : $"pod {pod.Metadata.Name} does not have a host assigned";

    private static string? FaultOf(Pod pod, string container)
    {
        IEnumerable<string> names =
        [
            .. (pod.Spec.InitContainers ?? []).Select(static one => one.Name),
            .. (pod.Spec.Containers ?? []).Select(static one => one.Name),
            .. (pod.Spec.EphemeralContainers ?? []).Select(static one => one.Name),
        ];
        return container.Length > 0
            ? names.Contains(container) ? null : $"container {container} is not valid for pod {pod.Metadata.Name}"
            : pod.Spec.Containers is [_] ? null
            : $"a container name must be specified for pod {pod.Metadata.Name}, "
                + $"choose one of: [{string.Join(' ', names)}]";
    }
}
