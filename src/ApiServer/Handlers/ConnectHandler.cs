using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Handlers;

/// <summary>
/// Requests that a node serves: logs, exec, attach and port forwarding of its pods (kubernetes,
/// pkg/registry/core/pod/strategy.go: LogLocation, and others).
/// </summary>
internal sealed class ConnectHandler(ObjectStorage storage, StorageCodec nodeCodec, NodeClient nodes) : IResourceHandler
{
    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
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

        return await HandleAsync((Pod)kind.Codec.Decode(stored.Value.Span, stored.ModRevision), call);
    }

    private async ValueTask<Response> HandleAsync(Pod pod, ApiCall call)
    {
        if (Validate(pod, call.Info.Subresource, call.Query("container")) is { } error)
        {
            return StatusErrors.BadRequest(error);
        }

        // The pod was not scheduled, so its log is empty.
        return call.Info.Subresource == "log" && pod.Spec.NodeName.Length == 0
            ? new NoContentResponse()
            : await ForwardToNodeAsync(pod, call);
    }

    private async ValueTask<Response> ForwardToNodeAsync(Pod pod, ApiCall call)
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

        var node = (Node)nodeCodec.Decode(stored.Value.Span, stored.ModRevision);
        return await nodes.ForwardAsync(node, pod, call) ?? NodeClient.Unreachable(pod.Spec.NodeName);
    }

    private static string? Validate(Pod pod, string subresource, string container) => subresource switch
    {
        "log" => Validate(pod, container),
        "portforward" => ValidateNode(pod),
        _ => Validate(pod, container) ?? ValidateNode(pod),
    };

    private static string? ValidateNode(Pod pod) =>
        pod.Spec.NodeName.Length > 0 ? null : $"pod {pod.Metadata.Name} does not have a host assigned";

    private static string? Validate(Pod pod, string container)
    {
        IEnumerable<string> names =
        [
            .. (pod.Spec.InitContainers ?? []).Select(static container => container.Name),
            .. (pod.Spec.Containers ?? []).Select(static container => container.Name),
            .. (pod.Spec.EphemeralContainers ?? []).Select(static container => container.Name),
        ];
        return container.Length > 0
            ? names.Contains(container) ? null : $"container {container} is not valid for pod {pod.Metadata.Name}"
            : pod.Spec.Containers is [_] ? null
            : $"a container name must be specified for pod {pod.Metadata.Name}, "
                + $"choose one of: [{string.Join(' ', names)}]";
    }
}
