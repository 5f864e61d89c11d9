using Keelson.ApiServer.Representations;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Verbs;

/// <summary>
/// Requests that a node answers: logs, exec, attach and port forwarding of its pods, and the proxy to itself
/// (kubernetes, pkg/registry/core/pod/strategy.go: LogLocation, and others). This server is no proxy to pods and
/// services yet. It reports that only after all other checks.
/// </summary>
internal sealed class ConnectVerb(ObjectStorage storage, StoredForm nodeForm, NodeLink nodes) : IResourceVerb
{
    private static readonly StatusError NoProxy = new(
        StatusCodes.Status501NotImplemented, "", "this server is no proxy to pods and services yet");

    public async ValueTask<Answer> AnswerAsync(ApiCall call, ServedKind kind)
    {
        if (call.Info.Subresource == "log" && ContainerLogOptions.Check(call) is { } wrong)
        {
            return wrong;
        }

        ProxyTarget? target =
            call.Info.Subresource == "proxy" ? ProxyTarget.Parse(call.Info.Name) : new("", call.Info.Name, "");
        if (target is null)
        {
            return StatusErrors.BadRequest(
                $"invalid {kind.Description.Name.ToLowerInvariant()} request \"{call.Info.Name}\"");
        }

        string name = target.Name;
        byte[] key = ObjectKeys.Of(kind.Description, call.Info.Namespace, name);
        ApiResult<KeyReading> read = await storage.ReadAsync(key, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            return StatusErrors.NotFound(kind.Description, name);
        }

        return kind.Form.Decode(stored.Value.Span, stored.ModRevision) switch
        {
            Pod pod => await AnswerAsync(pod, call),
            Node node => nodes.Proxy(node, target, call) ?? Unreachable(name),
            _ => NoProxy,
        };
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
            : await AskNodeAsync(pod, call);
    }

    private async ValueTask<Answer> AskNodeAsync(Pod pod, ApiCall call)
    {
        byte[] key = ObjectKeys.Of(Node.Definition, "", pod.Spec.NodeName);
        ApiResult<KeyReading> read = await storage.ReadAsync(key, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        if (read.Value.Stored is not { } stored)
        {
            // Upstream reports a missing node with the pod's kind.
            return pod.Spec.NodeName.Length > 0 ? StatusErrors.NotFound(Pod.Definition, pod.Spec.NodeName) : NoProxy;
        }

        var node = (Node)nodeForm.Decode(stored.Value.Span, stored.ModRevision);
        return call.Info.Subresource == "proxy"
            ? NoProxy
            : await nodes.AskAsync(node, pod, call) ?? Unreachable(pod.Spec.NodeName);
    }

    private static StatusError Unreachable(string node) => new(
        StatusCodes.Status501NotImplemented,
        "",
        $"the node {node} gives no logs and takes no connections; simulated nodes never do");

    private static string? FaultOf(Pod pod, string subresource, string container) => subresource switch
    {
        "proxy" => pod.Status.PodIPs is { Count: > 0 } ? null : "address not allowed",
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
