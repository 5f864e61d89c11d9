using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.PolicyV1;

namespace Keelson.ApiServer.Handlers.Discovery;

/// <summary>
/// Kind and verbs of each subresource. They depend on its name and hardly on the kind that has it (kubernetes,
/// pkg/registry/core/rest/storage_core.go, and each kind's storage).
/// </summary>
internal static class SubresourceTable
{
    private static readonly string[] Change = ["get", "patch", "update"];
    private static readonly string[] Create = ["create"];
    private static readonly string[] Connect = ["create", "get"];
    private static readonly string[] Forward = ["create", "delete", "get", "patch", "update"];

    /// <summary>Whether the subresource opens a connection to a container or service.</summary>
    public static bool IsConnection(string name) => name is "attach" or "exec" or "portforward" or "proxy";

    public static ServedSubresource Describe(KindDescription kind, string name) => name switch
    {
        "attach" => new(name, PodAttachOptions.Definition, Connect),
        "binding" => new(name, Binding.Definition, Create),
        "eviction" => new(name, Eviction.Definition, Create),
        "exec" => new(name, PodExecOptions.Definition, Connect),
        "finalize" => new(name, kind, ["update"]),
        "log" => new(name, kind, ["get"]),
        "portforward" => new(name, PodPortForwardOptions.Definition, Connect),
        "proxy" => new(name, ProxyOptions(kind), Forward),
        "scale" => new(name, Scale.Definition, Change),
        "token" => new(name, TokenRequest.Definition, Create),
        _ => new(name, kind, Change),
    };

    private static KindDescription ProxyOptions(KindDescription kind) => kind.Name switch
    {
        "Node" => NodeProxyOptions.Definition,
        "Service" => ServiceProxyOptions.Definition,
        _ => PodProxyOptions.Definition,
    };
}
