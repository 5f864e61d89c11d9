using System.Net;
using System.Net.Security;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Transport;
using Keelson.ApiServer.Transport.Certificates;
using Keelson.Objects.CoreV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>The proxy to nodes, pods and services.</summary>
/// <param name="random">Chooses among the endpoints of a service.</param>
/// <param name="nodes">Reaches the agents of nodes.</param>
/// <param name="dialer">Reaches all others.</param>
internal sealed class ProxyHandler(ObjectReader objects, RandomNames random, NodeClient nodes, Dialer dialer)
    : IResourceHandler, IDisposable
{
    private readonly ProxyLocations _locations = new(objects, random);

    /// <summary>This client sends no client certificate and, like upstream's, does not verify the server's.</summary>
    private readonly HttpMessageInvoker _client = dialer.CreateClient(
        new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = ChainPolicies.Unverified(),
            RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
        });

    public async ValueTask<Response> HandleAsync(ApiCall call, ServedKind kind)
    {
        RequestInfo info = call.Info;
        HttpRequest request = call.Http.Request;
        string ns = info.Namespace.Length > 0 ? $"/namespaces/{info.Namespace}" : "";
        string prefix = $"/api/v1{ns}/{info.Resource}/{info.Name}/proxy";
        if (!request.Path.StartsWithSegments(prefix, StringComparison.Ordinal, out PathString rest))
        {
            return StatusErrors.NoSuchPath;
        }

        if (ProxiedName.Parse(info.Name) is not { } target)
        {
            return ProxyLocations.Invalid(call);
        }

        string path = (rest.HasValue ? Backend.Escape(rest.Value) : "/") + request.QueryString;
        ApiResult<Backend> backend = kind.Description == Node.Definition
            ? await FindNodeAsync(target, path, call)
            : await FindPodAsync(target, path, call);
        // Without the trailing slash, a browser would resolve a page's relative links outside the proxy path.
        return !backend.IsOK ? backend.Error
            : rest.HasValue || info.Verb != "get" || ProxiedResponse.IsUpgrade(call.Http)
                ? new ProxiedResponse(backend.Value, prefix)
            : new RedirectResponse($"{prefix}/{request.QueryString}");
    }

    public void Dispose() => _client.Dispose();

    private async ValueTask<ApiResult<Backend>> FindPodAsync(ProxiedName target, string path, ApiCall call)
    {
        ApiResult<PodAuthority> found = call.Info.Resource == Service.Definition.Plural
            ? await _locations.FindServiceAsync(target, call)
            : await _locations.FindPodAsync(target, call);
        return found.IsOK ? BackendAt(found.Value, target, path, call) : found.Error;
    }

    /// <summary>kubernetes, pkg/registry/core/node/strategy.go: ResourceLocation.</summary>
    private async ValueTask<ApiResult<Backend>> FindNodeAsync(ProxiedName target, string path, ApiCall call)
    {
        ApiResult<KubernetesObject> read = await objects.ReadAsync(Node.Definition, "", target.Name, call.Cancellation);
        if (!read.IsOK)
        {
            return read.Error;
        }

        var node = (Node)read.Value;
        int agentPort = node.Status.DaemonEndpoints.KubeletEndpoint.Port;
        if (target.PortOr(agentPort) is not { } port)
        {
            return ProxyLocations.Invalid(call);
        }

        // An agent is authenticated by its certificate, so any address is allowed, such as a single-machine cluster's.
        if (port == agentPort)
        {
            // An upgraded GET runs programs in any pod of the node, and monitoring often has the verb "get".
            RequestInfo creation = call.Info with { Verb = "create" };
            if (ProxiedResponse.IsUpgrade(call.Http)
                && await call.Authorize(call.User, creation, call.Cancellation) is { } refusal)
            {
                return refusal;
            }

            return nodes.AgentOf(node, path, call.User) is { } agent ? agent : NodeClient.Unreachable(target.Name);
        }

        return NodeClient.AddressOf(node) is { } address && ProxiedName.IsAllowed(address)
            ? BackendAt(PodAuthority.Of(new IPEndPoint(address, port), target.Name), target, path, call)
            : ProxyLocations.NotAllowed;
    }

    /// <summary>As behind upstream's proxy, the server sees the host that the client has named.</summary>
    private Backend BackendAt(PodAuthority place, ProxiedName target, string path, ApiCall call)
    {
        var url = new Uri($"{(target.Scheme.Length > 0 ? target.Scheme : "http")}://{place}{path}");
        return new Backend(_client, url, call.Http.Request.Host.Value) { Via = place.Via };
    }
}
