using System.Net;
using Keelson.Base;
using Keelson.Client;
using Keelson.NodeAgent.Checks;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Checks;

/// <summary>
/// Tries one node port of the cluster at each node's address. Firewalls often close these ports between machines, so a
/// node has failed only if another one, which is not this machine, accepts the same connection.
/// </summary>
internal sealed class NodePortRound(Func<IPEndPoint, Task<Knock>> knock, TimeProvider time)
{
    /// <summary>A Service may have one backend that has just ended.</summary>
    private const int TriesMax = 3;

    /// <summary>The Services that are looked at for one with a backend.</summary>
    private const int CandidatesMax = 10;

    /// <summary>A TCP port that every node should serve now; null if there is none.</summary>
    public static async Task<int?> ChoosePortAsync(
        ApiClient client, IEnumerable<Service> services, CancellationToken end)
    {
        IEnumerable<(Service Service, int Port)> candidates =
            from service in services
            where service.Spec.ExternalTrafficPolicy != "Local"
            let port = service.Spec.Ports?.Find(static each => each is { Protocol: "TCP", NodePort: > 0 })
            where port is not null
            select (service, port.NodePort);
        foreach ((Service service, int port) in candidates.Take(CandidatesMax))
        {
            if (await client.HasBackendAsync(service, end))
            {
                return port;
            }
        }

        return null;
    }

    /// <param name="own">The name of this machine, whose connections to itself pass no firewall.</param>
    /// <returns>A result for each node.</returns>
    public async Task<Dictionary<string, CheckResult>> RunAsync(
        IReadOnlyDictionary<string, IPAddress> nodes, int port, string own)
    {
        HashSet<string> accepting = [];
        for (int count = 1; ; count++)
        {
            // All are tried again, since the Service may have lost its backend, or be deleted.
            (string Name, Knock Knock)[] now =
                await Task.WhenAll(nodes.Select(async node => (node.Key, await knock(new(node.Value, port)))));
            accepting.UnionWith(from each in now where each.Knock.IsAccepted select each.Name);
            bool isOpenElsewhere = now.Any(each => each.Knock.IsAccepted && each.Name != own);
            if (accepting.Count == nodes.Count || count == TriesMax || !isOpenElsewhere)
            {
                return now.ToDictionary(
                    static each => each.Name,
                    each => accepting.Contains(each.Name) ? CheckResult.Of(CheckKinds.NodePort, $"{port}", error: null)
                        : isOpenElsewhere ? CheckResult.Of(CheckKinds.NodePort, $"{port}", each.Knock.Text)
                        : CheckResult.Skip(CheckKinds.NodePort, $"{own} reaches the port {port} on no other node"));
            }

            await Task.Delay(RetryDelays.AfterFailure, time);
        }
    }
}
