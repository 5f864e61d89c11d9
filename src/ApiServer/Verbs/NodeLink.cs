using System.Net;
using System.Net.Security;
using Keelson.ApiServer.Representations;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Streams;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Verbs;

/// <summary>Connects to the agents of nodes (kubernetes, pkg/kubelet/client/kubelet_client.go).</summary>
internal sealed class NodeLink : IDisposable
{
    private static readonly TimeSpan ConnectMax = TimeSpan.FromSeconds(10);

    private readonly HttpMessageInvoker _agents;

    /// <summary>For other ports of nodes. It shows no certificate and, as upstream's, knows none to expect.</summary>
    private readonly HttpMessageInvoker _others;

    /// <param name="tls">How to recognise nodes, and to be recognised.</param>
    /// <param name="connectMax">How long a node may take to accept a connection; null for the usual time.</param>
    public NodeLink(SslClientAuthenticationOptions tls, TimeSpan? connectMax = null)
    {
        tls.RemoteCertificateValidationCallback = static (stream, certificate, _, faults) =>
            faults == SslPolicyErrors.None
            || (certificate is not null && ((SslStream)stream).TargetHostName == ServingFingerprint.Of(certificate));
        _agents = CreateClient(tls, connectMax);
        _others = CreateClient(
            new SslClientAuthenticationOptions
            {
                RemoteCertificateValidationCallback = static (_, certificate, _, _) => certificate is not null,
            },
            connectMax);
    }

    /// <summary>What a pod's node answers; null if the node has no agent that can be reached.</summary>
    public async Task<Answer?> AskAsync(Node node, Pod pod, ApiCall call)
    {
        if (AgentOf(node, PathOf(pod, call)) is not { } agent)
        {
            return null;
        }

        if (call.Info.Subresource == "log")
        {
            return await ReadLogAsync(agent, call);
        }

        return !UpgradedAnswer.IsAsked(call.Http) ? StatusErrors.BadRequest("Upgrade request required")
            : new UpgradedAnswer(agent)
            {
                Program = call.Info.Subresource == "portforward" ? null : ProgramStreams.Of(call.Http.Request),
            };
    }

    /// <summary>
    /// What a node's agent, or another port of the node, answers; null if the node has no agent that can be reached
    /// (kubernetes, pkg/registry/core/node/strategy.go: ResourceLocation).
    /// </summary>
    public Answer? Proxy(Node node, ProxyTarget target, ApiCall call)
    {
        string prefix = $"/api/v1/nodes/{call.Info.Name}/proxy";
        HttpRequest request = call.Http.Request;
        if (!request.Path.StartsWithSegments(prefix, StringComparison.Ordinal, out PathString rest))
        {
            return StatusErrors.NoSuchPath;
        }

        string path = (rest.HasValue ? rest.ToUriComponent() : "/") + request.QueryString;
        int agentPort = node.Status.DaemonEndpoints.KubeletEndpoint.Port;
        if (target.PortOr(agentPort) is not { } port)
        {
            return StatusErrors.BadRequest($"invalid node request \"{call.Info.Name}\"");
        }

        // An agent proves who it is, so it may be at any address, such as that of a cluster on one machine.
        Backend? backend = port == agentPort ? AgentOf(node, path) : OtherOf(node, target.Scheme, port, path);
        return backend is null ? (port == agentPort ? null : (Answer)StatusErrors.BadRequest("address not allowed"))
            : UpgradedAnswer.IsAsked(call.Http) ? new UpgradedAnswer(backend)
            : new ProxiedAnswer(backend, prefix);
    }

    public void Dispose()
    {
        _agents.Dispose();
        _others.Dispose();
    }

    private static HttpMessageInvoker CreateClient(SslClientAuthenticationOptions tls, TimeSpan? connectMax) =>
        new(new Dialer(new SocketsHttpHandler
        {
            SslOptions = tls,
            UseProxy = false,
            // One user's cookies are not for the next, and a node must not send this server's rights elsewhere.
            UseCookies = false,
            AllowAutoRedirect = false,
            ActivityHeadersPropagator = null,
            ConnectTimeout = connectMax ?? ConnectMax,
        }));

    private static IPAddress? AddressOf(Node node) => IPAddress.TryParse(
        node.Status.Addresses?.Find(static one => one.Type == "InternalIP")?.Address, out IPAddress? address)
        ? address
        : null;

    private Backend? AgentOf(Node node, string path) =>
        AddressOf(node) is { } address
        && node.Status.DaemonEndpoints.KubeletEndpoint.Port is > 0 and <= IPEndPoint.MaxPort and var port
            ? new Backend(
                _agents,
                new Uri($"https://{new IPEndPoint(address, port)}{path}"),
                // A node whose certificate no common authority has signed is named by the certificate.
                node.Metadata.Annotations?.GetValueOrDefault(ServingFingerprint.Annotation))
            : null;

    private Backend? OtherOf(Node node, string scheme, int port, string path) =>
        AddressOf(node) is { } address && ProxyTarget.IsAllowed(address)
            ? new Backend(
                _others,
                new Uri($"{(scheme.Length > 0 ? scheme : "http")}://{new IPEndPoint(address, port)}{path}"),
                Host: null)
            : null;

    /// <summary>At the node's agent (kubernetes, pkg/registry/core/pod/strategy.go: streamParams).</summary>
    private static string PathOf(Pod pod, ApiCall call)
    {
        HttpRequest request = call.Http.Request;
        string place = $"{pod.Metadata.Namespace}/{pod.Metadata.Name}";
        string container = call.Query("container") is { Length: > 0 } name ? name : pod.Spec.Containers![0].Name;
        IEnumerable<KeyValuePair<string, string?>> Passed(string from, string to) =>
            request.Query[from].Select(value => KeyValuePair.Create(to, value));
        return call.Info.Subresource switch
        {
            "log" => $"/containerLogs/{place}/{container}{request.QueryString}",
            "portforward" => $"/portForward/{place}{QueryString.Create(Passed("ports", "port"))}",
            var part => $"/{part}/{place}/{container}"
                + QueryString.Create(ProgramStreams.Of(request).ToParameters().Concat(Passed("command", "command"))),
        };
    }

    private static async Task<Answer> ReadLogAsync(Backend agent, ApiCall call)
    {
        try
        {
            using HttpRequestMessage request = agent.CreateRequest(HttpMethod.Get);
            HttpResponseMessage response = await agent.Client.SendAsync(request, call.Cancellation);
            return !response.IsSuccessStatusCode ? await ReadRefusalAsync(response, call.Cancellation)
                : WebSocketHandshake.IsAsked(call.Http) ? new WebSocketLogAnswer(response)
                : new RelayedAnswer(response);
        }
        catch (HttpRequestException exception)
        {
            return new StatusError(
                StatusCodes.Status500InternalServerError,
                "InternalError",
                $"Get \"{agent.Target}\": {exception.Message}");
        }
    }

    private static async Task<Answer> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        using (response)
        {
            string message = await Backend.ReadRefusalAsync(response, cancellation);
            return response.StatusCode == HttpStatusCode.BadRequest
                ? StatusErrors.BadRequest(message)
                : new StatusError((int)response.StatusCode, "InternalError", message);
        }
    }

    /// <summary>
    /// A node that does not answer at all cannot be reached either, which .NET reports as a cancellation.
    /// </summary>
    private sealed class Dialer(HttpMessageHandler next) : DelegatingHandler(next)
    {
        protected override async Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            try
            {
                return await base.SendAsync(request, cancellationToken);
            }
            catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
            {
                throw new HttpRequestException((exception.InnerException ?? exception).Message, exception);
            }
        }
    }
}
