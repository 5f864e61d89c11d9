using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.ApiServer.Transport;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Server;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers;

/// <summary>Connects to the agents of nodes (kubernetes, pkg/kubelet/client/kubelet_client.go).</summary>
internal sealed class NodeClient : IDisposable
{
    /// <summary>The fields of PodLogOptions that are meant for the node.</summary>
    private static readonly string[] LogParameters =
        ["follow", "previous", "timestamps", "sinceSeconds", "sinceTime", "tailLines", "limitBytes", "stream"];

    /// <summary>Enough for thousands of containers.</summary>
    private const int SummaryBytesMax = 8 << 20;

    private readonly HttpMessageInvoker _asMaster;
    private readonly HttpMessageInvoker _forUsers;

    /// <param name="tls">The trusted CAs and the client certificate: a master's for true, else the users'.</param>
    /// <param name="connectTimeout">How long a node may take to accept a connection; null for the default.</param>
    /// <param name="keyVersion">Changes with the client certificate.</param>
    /// <param name="dialer">Null to dial each node at its address.</param>
    public NodeClient(
        Func<bool, SslClientAuthenticationOptions> tls,
        TimeSpan? connectTimeout = null,
        Func<int>? keyVersion = null,
        Dialer? dialer = null)
    {
        HttpMessageInvoker Connect(bool isMaster)
        {
            SslClientAuthenticationOptions options = tls(isMaster);
            options.RemoteCertificateValidationCallback = Check;
            return (dialer ?? Dialer.Direct).CreateClient(options, connectTimeout, keyVersion);
        }

        (_asMaster, _forUsers) = (Connect(isMaster: true), Connect(isMaster: false));
    }

    /// <summary>Any certificate is accepted from a node that has named none.</summary>
    public bool TrustsUnknown { get; init; }

    /// <summary>The types of addresses by which agents are called, the preferred one first.</summary>
    public IReadOnlyList<string> AddressTypes { get; init; } = ["InternalIP"];

    /// <summary>In-process nodes that have no port but still report their usage, by name.</summary>
    public ConcurrentDictionary<string, Func<byte[]>> Summaries { get; } = new(StringComparer.Ordinal);

    /// <summary>Forwards the request to the pod's node; null if the node has no agent that can be reached.</summary>
    public async Task<Response?> ForwardAsync(Node node, Pod pod, ApiCall call)
    {
        if (AgentOf(node, PathOf(pod, call), call.User) is not { } agent)
        {
            return null;
        }

        if (call.Info.Subresource == "log")
        {
            return await ReadLogAsync(agent, call);
        }

        return !UpgradedResponse.IsRequested(call.Http) ? StatusErrors.BadRequest("Upgrade request required")
            : new UpgradedResponse(agent)
            {
                Exec = call.Info.Subresource == "portforward" ? null : ExecStreams.Of(call.Http.Request),
            };
    }

    /// <summary>What a node and its pods use; null if it has no agent that can be reached.</summary>
    /// <exception cref="HttpRequestException">The agent does not respond, or refuses.</exception>
    public async Task<byte[]?> ReadSummaryAsync(Node node, CancellationToken cancellation) =>
        Summaries.TryGetValue(node.Metadata.Name, out Func<byte[]>? summarize) ? summarize()
        : AgentOf(node, "/stats/summary?only_cpu_and_memory=true", _asMaster) is { } agent
            ? await agent.ReadAsync(SummaryBytesMax, null, cancellation)
            : null;

    public static StatusError Unreachable(string node) => new(
        StatusCodes.Status501NotImplemented,
        "",
        $"the node {node} serves no logs and accepts no connections; simulated nodes never do");

    public void Dispose()
    {
        _asMaster.Dispose();
        _forUsers.Dispose();
    }

    public static IPAddress? AddressOf(Node node) => IPText.TryParse(
        node.Status.Addresses?.Find(static address => address.Type == "InternalIP")?.Address, out IPAddress? address)
        ? address
        : null;

    /// <summary>
    /// Null if the node has no agent that can be reached. Only a user who is a master gets a master's connection, so
    /// no path, header or body gives anybody else a master's authority.
    /// </summary>
    public Backend? AgentOf(Node node, string path, UserInfo user) =>
        AgentOf(node, path, user.IsMember(UserInfo.Masters) ? _asMaster : _forUsers);

    private Backend? AgentOf(Node node, string path, HttpMessageInvoker client)
    {
        int port = node.Status.DaemonEndpoints.KubeletEndpoint.Port;
        if (HostOf(node) is not { } host || port is not (> 0 and <= IPEndPoint.MaxPort))
        {
            return null;
        }

        // A node whose certificate no shared CA has signed is identified by its fingerprint.
        return new Backend(client, new Uri($"https://{host}:{port}{path}"), NodeFingerprint.Of(node)?.HostName)
        {
            Via = new(node.Metadata.Name),
        };
    }

    /// <summary>The path on the node's agent (kubernetes, pkg/registry/core/pod/strategy.go: streamParams).</summary>
    private static string PathOf(Pod pod, ApiCall call)
    {
        HttpRequest request = call.Http.Request;
        string podPath = $"{pod.Metadata.Namespace}/{pod.Metadata.Name}";
        string container = call.Query("container") is { Length: > 0 } name ? name : pod.Spec.Containers![0].Name;
        IEnumerable<KeyValuePair<string, string?>> CopyQuery(string from, string to) =>
            request.Parameters(from).Select(value => new KeyValuePair<string, string?>(to, value));
        string path = call.Info.Subresource switch
        {
            "log" => $"/containerLogs/{podPath}/{container}"
                + QueryString.Create(LogParameters.SelectMany(option => CopyQuery(option, option))),
            "portforward" => $"/portForward/{podPath}{QueryString.Create(CopyQuery("ports", "port"))}",
            var part => $"/{part}/{podPath}/{container}"
                + QueryString.Create(ExecStreams.Of(request).ToParameters().Concat(CopyQuery("command", "command"))),
        };
        // .NET does not escape ";", and a kubelet drops each parameter that has one (Go, net/url: ParseQuery).
        return path.Replace(";", "%3B", StringComparison.Ordinal);
    }

    private static async Task<Response> ReadLogAsync(Backend agent, ApiCall call)
    {
        try
        {
            using HttpRequestMessage request = agent.CreateRequest(HttpMethod.Get);
            HttpResponseMessage response = await agent.Client.SendAsync(request, call.Cancellation);
            return !response.IsSuccessStatusCode ? await ReadRefusalAsync(response, call.Cancellation)
                : WebSocketHandshake.IsRequested(call.Http) ? new WebSocketLogResponse(response)
                : new RelayedResponse(response);
        }
        catch (HttpRequestException exception)
        {
            return new StatusError(
                StatusCodes.Status500InternalServerError,
                "InternalError",
                $"Get \"{agent.Target}\": {exception.Message}");
        }
    }

    private static async Task<Response> ReadRefusalAsync(HttpResponseMessage response, CancellationToken cancellation)
    {
        using (response)
        {
            string message = await Backend.ReadRefusalAsync(response, cancellation);
            return response.StatusCode == HttpStatusCode.BadRequest
                ? StatusErrors.BadRequest(message)
                : new StatusError((int)response.StatusCode, "InternalError", message);
        }
    }

    /// <summary>The host for a URL; null if the node has no usable address of the wanted types.</summary>
    private string? HostOf(Node node)
    {
        NodeAddress? chosen = AddressTypes.Select(type => node.Status.Addresses?.Find(address => address.Type == type))
            .FirstOrDefault(static address => address is not null);
        return IPText.TryParse(chosen?.Address, out IPAddress? ip) ? new UriBuilder { Host = $"{ip}" }.Host
            : chosen is { Type: not ("InternalIP" or "ExternalIP") }
                && Uri.CheckHostName(chosen.Address) == UriHostNameType.Dns ? chosen.Address
            : null;
    }

    /// <exception cref="AuthenticationException">Instead of false, which would not say what to do.</exception>
    private bool Check(object stream, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        string name = ((SslStream)stream).TargetHostName;
        if (errors == SslPolicyErrors.None || (certificate is not null && name == ServingFingerprint.Of(certificate)))
        {
            return true;
        }

        if (NodeFingerprint.IsHostName(name))
        {
            throw new AuthenticationException(
                "the node's certificate does not match the fingerprint in its Node object");
        }

        return TrustsUnknown ? certificate is not null : throw new AuthenticationException(
            "the node's certificate is not one of this cluster: give its kubelet serverTLSBootstrap: true and approve "
            + "its request (kubectl get csr), or start the API server with --kubelet-insecure-tls");
    }
}
