using Keelson.ApiServer;
using Keelson.Cli.ControlPlane;

namespace Keelson.Cli.Commands;

/// <summary>What <c>keelson up</c> prints when it is ready.</summary>
internal static class UpWelcome
{
    /// <param name="server">The API server.</param>
    /// <param name="settings">The flags.</param>
    /// <param name="store">Its addresses.</param>
    public static string Of(ApiServerNode server, UpSettings settings, IReadOnlyList<string> store) => $"""
        ready
          API server  {server.Address}
          nodes       {Describe(settings.ControlPlane)}
          store       {string.Join(", ", store)}
          data        {settings.Directory}

        To use it from another terminal:
          export KUBECONFIG={server.KubeconfigPath}
          kubectl create deployment web --image=nginx --replicas=3
          kubectl rollout status deployment web
          kubectl get pods -o wide

        The store itself, for those who may do everything:
          export ETCDCTL_ENDPOINTS={store[0]}
          etcdctl get --prefix --keys-only /registry
        {DescribeJoining(settings)}
        Ctrl+C stops it; the data stays.
        """;

    private static string DescribeJoining(UpSettings settings) => settings.ControlPlane.Address is null ? "" : $"""

        The line for other machines, as nodes or with --master:
          keelson token create --data-dir {settings.Directory}

        """;

    private static string Describe(ControlPlaneOptions options)
    {
        List<string> nodes = [];
        if (options.RuntimeEndpoint.Length > 0)
        {
            nodes.Add($"this machine, by {options.RuntimeEndpoint}");
        }

        if (options.SimulatedNodes > 0)
        {
            nodes.Add($"{options.SimulatedNodes}, simulated: their containers run nothing");
        }

        return nodes.Count > 0 ? string.Join("; ", nodes) : "none";
    }
}
