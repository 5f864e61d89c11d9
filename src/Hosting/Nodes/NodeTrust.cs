using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Threading.Channels;
using Keelson.Base;
using Keelson.Client;
using Keelson.Hosting.Local;
using Keelson.NodeAgent;
using Keelson.NodeAgent.Logging;
using Keelson.Objects.CoreV1;
using Keelson.Rpc.Certificates;
using Keelson.Rpc.Server;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// A joined node's part in a rotation of the CAs. An annotation of its Node, which it watches anyway, says when to
/// look. The CAs are in a ConfigMap of kube-system, because more users may change a Node than may become the API
/// server.
/// </summary>
internal sealed partial class NodeTrust(string directory, ClientOptions access, NodeCredentials credentials)
{
    /// <summary>The version of the ConfigMap that the node is to take.</summary>
    public const string Wanted = "node.keelson/wanted-cas";

    /// <summary>The version of the ConfigMap that the node has.</summary>
    public const string Present = "node.keelson/cas";

    private const string SystemNamespace = "kube-system";
    private const string Name = "keelson-cas";

    private readonly Channel<Node> _latest =
        Channel.CreateBounded<Node>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });

    public static string? WantedOf(Node node) => node.Metadata.Annotations?.GetValueOrDefault(Wanted);

    /// <param name="issuer">The subject of the CA that is to have signed the node's certificate.</param>
    public static ConfigMap ToConfigMap(string version, string servingCAs, string callerCAs, string issuer) => new()
    {
        Metadata = new() { Namespace = SystemNamespace, Name = Name },
        Data = new() { ["version"] = version, ["serving"] = servingCAs, ["callers"] = callerCAs, ["issuer"] = issuer },
    };

    public static Task AnnotateAsync(ApiClient client, Node node, string key, string version, CancellationToken stop) =>
        client.PatchAsync(
            node,
            Encoding.UTF8.GetBytes($$"""{"metadata":{"annotations":{{new JsonObject { [key] = version }}} } }"""),
            PatchType.Merge,
            stop);

    public void Observe(Node node) => _latest.Writer.TryWrite(node);

    public async Task RunAsync(ApiClient client, CancellationToken stop)
    {
        Node node = await _latest.Reader.ReadAsync(stop);
        while (true)
        {
            if (WantedOf(node) == node.Metadata.Annotations?.GetValueOrDefault(Present)
                || await TryFollowAsync(client, node, stop))
            {
                access.Logger.Recovered(nameof(NodeLogMessages.AuthoritiesNotTaken));
                node = await _latest.Reader.ReadAsync(stop);
                continue;
            }

            await Task.Delay(RetryDelays.AfterFailure, access.Time, stop);
            if (_latest.Reader.TryRead(out Node? newer))
            {
                node = newer;
            }
        }
    }

    [GeneratedRegex(@"(?<=certificate-authority-data: ).*")]
    private static partial Regex CAData();

    private async Task<bool> TryFollowAsync(ApiClient client, Node node, CancellationToken stop)
    {
        try
        {
            Dictionary<string, string> data =
                (await client.GetAsync<ConfigMap>(SystemNamespace, Name, stop)).Data ?? [];
            if (data.GetValueOrDefault("version") != WantedOf(node))
            {
                // It is not a rotation's annotation, or that has moved on.
                return true;
            }

            Save(data["serving"], data["callers"]);
            await credentials.RenewUnlessSignedByAsync(data["issuer"], client, stop);
            await AnnotateAsync(client, node, Present, data["version"], stop);
            return true;
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception)
            || exception is UnauthorizedAccessException or FormatException or KeyNotFoundException)
        {
            access.Logger.AuthoritiesNotTaken(exception.Message);
            return false;
        }
    }

    /// <summary>The running node reads the first two files again by itself.</summary>
    private void Save(string servingCAs, string callerCAs)
    {
        PrivateFiles.Write(Path.Combine(directory, ClusterInfo.ServingCAFile), servingCAs);
        PrivateFiles.Write(Path.Combine(directory, ClusterInfo.NodeClientCAFile), callerCAs);
        string encoded = Convert.ToBase64String(Encoding.ASCII.GetBytes(servingCAs));
        PrivateFiles.Write(access.Kubeconfig!, CAData().Replace(File.ReadAllText(access.Kubeconfig!), $"'{encoded}'"));
    }
}
