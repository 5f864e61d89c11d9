using System.Net.WebSockets;
using System.Text;
using Keelson.ApiServer.Certificates;
using Keelson.Client;
using Keelson.Client.Caches;
using Keelson.Objects.MetaV1;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests;

/// <summary>A real API server, and the caches that node agents need.</summary>
internal sealed class TestCluster : IAsyncDisposable
{
    private readonly TestServer _server;

    private TestCluster(TestServer server)
    {
        _server = server;
        Client = server.Connect();
        Informers = new SharedInformers(Client, TimeProvider.System, NullLogger.Instance);
        Pods = new NodePods(Informers.For<Pod>());
        Services = Informers.For<Service>().Lister;
        Informers.Start();
    }

    public ApiClient Client { get; }

    /// <summary>The API server as a node sees it.</summary>
    public ApiClient ClientOf(string node) => _server.Connect($"system:node:{node}", "system:nodes");

    public CertificateFiles Certificates => _server.Certificates;

    /// <summary>The file with the CA that signs the API server's certificate for nodes.</summary>
    public string NodeCA => Path.Combine(Path.GetDirectoryName(_server.KubeconfigPath)!, "pki", "node-ca.crt");

    public SharedInformers Informers { get; }

    public Etcd.IKeyValueStore Store => _server.Store;

    public NodePods Pods { get; }

    public ILister<Service> Services { get; }

    public static async Task<TestCluster> StartAsync(KubernetesVersion? version = null) =>
        new(await TestServer.StartAsync(version));

    public async ValueTask DisposeAsync()
    {
        await Informers.DisposeAsync();
        await _server.DisposeAsync();
    }

    /// <summary>Creates a pod that is bound to a node already.</summary>
    /// <param name="spec">The inside of the spec, as JSON with single quotes.</param>
    /// <param name="annotations">For simulated nodes.</param>
    public async Task<Pod> RunAsync(
        string node, string name, string spec, Dictionary<string, string>? annotations = null)
    {
        Pod pod = TestPods.Of(name, spec);
        pod.Metadata.Uid = "";
        pod.Metadata.ResourceVersion = "";
        pod.Metadata.Annotations = annotations;
        pod.Spec.NodeName = node;
        return await Client.CreateAsync(pod);
    }

    /// <summary>Changes the resources of a running pod's first container.</summary>
    public Task ResizeAsync(string name, Action<ResourceRequirements> change) =>
        UpdateAsync(name, "resize", pod => change(pod.Spec.Containers![0].Resources));

    /// <summary>Changes a pod that runs through one of its subresources.</summary>
    public async Task UpdateAsync(string name, string subresource, Action<Pod> change)
    {
        Pod pod = await UntilAsync(name, static pod => pod?.Status.Phase == "Running");
        change(pod);
        // Whatever the node has written since.
        pod.Metadata.ResourceVersion = "";
        var request = new ApiRequest(ApiVerb.Update, Pod.Definition)
        {
            Namespace = "default",
            Name = name,
            Subresource = subresource,
            Body = pod,
        };
        await Client.Connection.SendAsync(request, CancellationToken.None);
    }

    /// <summary>A page of a node, through the API server.</summary>
    public async Task<string> GetFromNodeAsync(string node, string path)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Get, $"{_server.Address}/api/v1/nodes/{node}/proxy{path}");
        using HttpMessageInvoker client = _server.ConnectPlainly();
        using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
        return await response.Content.ReadAsStringAsync();
    }

    /// <summary>An administrator's connection over TLS, which can be upgraded.</summary>
    public (HttpMessageInvoker Client, string Address) ConnectOverHttps() =>
        (_server.ConnectPlainlyOverHttps(), _server.Address);

    /// <summary>What kubectl logs would get.</summary>
    public async Task<string> ReadLogAsync(string pod, string query)
    {
        var uri = new Uri($"{_server.Address}/api/v1/namespaces/default/pods/{pod}/log?{query}");
        using var request = new HttpRequestMessage(HttpMethod.Get, uri);
        using HttpMessageInvoker client = _server.ConnectPlainly();
        using HttpResponseMessage response = await client.SendAsync(request, CancellationToken.None);
        return await response.Content.ReadAsStringAsync();
    }

    /// <summary>Opens a WebSocket to a path below the pods.</summary>
    public async Task<ClientWebSocket> OpenAsync(string path, string protocol)
    {
        var uri = new Uri($"{_server.Address}/api/v1/namespaces/default/pods/{path}".Replace("https://", "wss://"));
        var socket = new ClientWebSocket();
        socket.Options.AddSubProtocol(protocol);
        using HttpMessageInvoker client = _server.ConnectPlainlyOverHttps();
        await socket.ConnectAsync(uri, client, CancellationToken.None);
        return socket;
    }

    /// <summary>Runs a program in a pod's container as kubectl exec does, and returns what it writes.</summary>
    public async Task<string> ExecAsync(string pod, params string[] command)
    {
        string words = string.Join('&', command.Select(static word => $"command={Uri.EscapeDataString(word)}"));
        using ClientWebSocket socket =
            await OpenAsync($"{pod}/exec?stdout=true&stderr=true&{words}", "v4.channel.k8s.io");
        var output = new StringBuilder();
        byte[] block = new byte[64 * 1024];
        while (true)
        {
            ValueWebSocketReceiveResult read = await socket.ReceiveAsync(block.AsMemory(), CancellationToken.None);
            if (read.MessageType == WebSocketMessageType.Close)
            {
                return output.ToString();
            }

            // The first byte says which stream it is: 1 output, 2 errors, 3 the exit code.
            output.Append(read.Count > 1 ? Encoding.UTF8.GetString(block, 1, read.Count - 1) : "");
        }
    }

    /// <summary>Reads a pod until it is as wished; null stands for none.</summary>
    public async Task<Pod> UntilAsync(string name, Func<Pod?, bool> isSo)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        Pod? pod = null;
        while (!timeout.IsCancellationRequested)
        {
            pod = await Client.FindAsync<Pod>("default", name);
            if (isSo(pod))
            {
                return pod ?? new Pod();
            }

            await Task.Delay(20);
        }

        throw new TimeoutException($"the pod is {(pod is null ? "missing" : TextOf(pod.Status))}");
    }

    /// <summary>Reads a pod until its container waits for the reason, and returns the message.</summary>
    public async Task<string> WaitingAsync(string name, string reason)
    {
        Pod pod = await UntilAsync(name, pod => pod?.Status.ContainerStatuses?[0].State.Waiting?.Reason == reason);
        return pod.Status.ContainerStatuses![0].State.Waiting!.Message;
    }

    /// <summary>Reads the events about a pod until one has the reason, and a message that begins so.</summary>
    public async Task<Event> EventAsync(string pod, string reason, string message = "")
    {
        var options = new ListOptions { FieldSelector = $"involvedObject.name={pod},reason={reason}" };
        for (int tries = 0; tries < 1200; tries++)
        {
            ObjectList<Event> events = await Client.ListAsync<Event>("default", options);
            if (events.Items.FirstOrDefault(item => item.Message.StartsWith(message)) is { } found)
            {
                return found;
            }

            await Task.Delay(50);
        }

        throw new TimeoutException($"no event {reason} {message} about {pod}");
    }

    private static string TextOf(PodStatus status) =>
        $"{status.Phase} {status.Reason} " + string.Join(", ", (status.InitContainerStatuses ?? [])
            .Concat(status.ContainerStatuses ?? []).Select(static status =>
                $"{status.Name}: {status.State.Waiting?.Reason}{status.State.Terminated?.Reason} "
                + $"{status.State.Waiting?.Message}"));
}
