using System.Text;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Network.Cni;

namespace Keelson.NodeAgent.Tests.Network;

/// <summary>Calls the network plugin as a container runtime on a node does.</summary>
internal sealed class CniCaller(NetworkNamespace node, JsonObject configuration)
{
    public JsonObject Configuration => configuration;

    /// <summary>Returns the pod's addresses.</summary>
    public string[] Add(NetworkNamespace pod, string container = "pod")
    {
        JsonNode result = Succeed("ADD", container, pod.Path)!;
        return [.. result["ips"]!.AsArray().Select(static item => $"{item!["address"]}".Split('/')[0])];
    }

    public JsonNode? Succeed(string command, string container = "", string sandbox = "")
    {
        (int code, JsonNode? response) = Call(command, container, sandbox);
        Assert.That(code, Is.Zero, $"{response}");
        return response;
    }

    /// <summary>Returns the error's number and message.</summary>
    public string Fail(string command, string container = "", string sandbox = "")
    {
        (int code, JsonNode? response) = Call(command, container, sandbox);
        Assert.That(code, Is.EqualTo(1), $"{response}");
        return $"{response!["code"]} {response["msg"]}";
    }

    private (int Code, JsonNode? Response) Call(string command, string container, string sandbox)
    {
        Dictionary<string, string> variables = new()
        {
            ["CNI_COMMAND"] = command,
            ["CNI_CONTAINERID"] = container,
            ["CNI_NETNS"] = sandbox,
            ["CNI_IFNAME"] = "eth0",
        };
        using var input = new MemoryStream(Encoding.UTF8.GetBytes(configuration.ToJsonString()));
        using var output = new MemoryStream();
        int code = node.Run(() => CniPlugin.Run(variables.GetValueOrDefault, input, output));
        return (code, output.Length == 0 ? null : JsonNode.Parse(output.ToArray()));
    }
}
