using System.Text;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>What a runtime passes to a plugin: variables, and a configuration as its input.</summary>
internal sealed class CniCall(Func<string, string?> environment, JsonObject configuration)
{
    public JsonObject Configuration => configuration;

    public string Version => $"{configuration["cniVersion"]}";

    /// <summary>The name of the interface inside the pod.</summary>
    public string PodLink => Require("CNI_IFNAME") is var name
        && Encoding.UTF8.GetByteCount(name) <= 15 && name is not ("." or "..")
        && !name.Any(static character => character is '/' or ':' or '%' || char.IsWhiteSpace(character))
        ? name
        : throw Invalid($"CNI_IFNAME: expected the name of an interface, of at most 15 bytes, found {name}");

    /// <summary>The name of its other end.</summary>
    public string NodeLink => PodInterfaces.NameOf(Require("CNI_CONTAINERID"), PodLink);

    public string Sandbox => Require("CNI_NETNS");

    public OpenFile OpenSandbox() =>
        NativeFiles.TypeOf(Sandbox) is null
            ? throw new CniException(CniErrorCode.UnknownContainer, $"CNI_NETNS: {Sandbox} does not exist")
        : NativeFiles.AreSame(Sandbox, "/proc/thread-self/ns/net")
            ? throw Invalid($"CNI_NETNS: expected the network namespace of a pod, found the node's, {Sandbox}")
        : new OpenFile(Sandbox);

    private static CniException Invalid(string message) => new(CniErrorCode.InvalidEnvironment, message);

    private string Require(string name) =>
        environment(name) is { Length: > 0 } value ? value : throw Invalid($"{name} is not set");
}
