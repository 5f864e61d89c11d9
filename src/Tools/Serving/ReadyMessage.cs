using Keelson.ApiServer;
using Keelson.Hosting.ControlPlane;

namespace Keelson.Tools.Serving;

/// <summary>What <c>keelson up</c> prints when it is ready.</summary>
internal static class ReadyMessage
{
    public static string Of(ApiServerNode server, ControlPlaneOptions options, IReadOnlyList<string> store) => $"""
        ready
          API server  {server.Address}
          nodes       {Describe(options)}
          store       {string.Join(", ", store)}
          data        {options.DataDirectory}

        To use it from another terminal:
          export KUBECONFIG={server.KubeconfigPath}
          kubectl create deployment web --image=nginx --replicas=3
          kubectl rollout status deployment web
          kubectl get pods -o wide

        To see the cluster in a browser, and what changed in it:
          keelson dashboard
          keelson history deployment/web

        For direct, unrestricted access to the store:
          export ETCDCTL_ENDPOINTS={store[0]}
          etcdctl get --prefix --keys-only /registry
        {DescribeJoining(options)}
        Ctrl+C stops it; the data stays.
        """;

    private static string DescribeJoining(ControlPlaneOptions options) => options.Address is null ? "" : $"""

        To join other machines, as nodes or with --master:
          keelson token create --data-dir {options.DataDirectory}

        """;

    private static string Describe(ControlPlaneOptions options)
    {
        List<string> nodes = [];
        if (options.Node is { } node)
        {
            nodes.Add($"this machine, by {node.RuntimeEndpoint}");
        }

        if (options.SimulatedNodes > 0)
        {
            nodes.Add($"{options.SimulatedNodes}, simulated: their containers run nothing");
        }

        return nodes.Count > 0 ? string.Join("; ", nodes) : "none";
    }
}
