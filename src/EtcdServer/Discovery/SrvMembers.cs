using System.Net;
using DnsClient;
using Keelson.Base.Net;
using Keelson.StoreServer.Logging;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;
using Microsoft.Extensions.Logging;

namespace Keelson.EtcdServer.Discovery;

/// <summary>Queries the DNS for the members: --discovery-srv.</summary>
internal sealed class SrvMembers(StoreServerOptions options, ILogger logger)
{
    private readonly LookupClient _client = new NameRecords(options.DiscoveryNameServer).CreateClient();

    /// <summary>The text of --initial-cluster.</summary>
    /// <exception cref="IOException">
    /// The DNS server does not respond, or its response does not include this member.
    /// </exception>
    public async Task<string> FindAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<SrvTarget> targets = await FindTargetsAsync("_etcd-server", cancellationToken);
        var own = new List<SrvTarget>();
        foreach (EndpointUrl url in options.InitialAdvertisePeerUrls)
        {
            IPAddress[] addresses = await HostAddresses.FindAsync(url.Host, cancellationToken);
            own.Add(new SrvTarget(url.Scheme, url.Host, url.Port, addresses));
        }

        string cluster = SrvCluster.Describe(options.Name, own, targets);
        logger.FoundCluster(options.DiscoverySrv, cluster);
        return cluster;
    }

    /// <summary>The targets of a service's SRV records, those with TLS first.</summary>
    /// <exception cref="IOException">The DNS names none.</exception>
    public async Task<IReadOnlyList<SrvTarget>> FindTargetsAsync(string service, CancellationToken cancellationToken)
    {
        string suffix = options.DiscoverySrvName.Length > 0 ? $"-{options.DiscoverySrvName}" : "";
        var errors = new List<string>();
        List<SrvTarget> targets =
        [
            .. await QueryAsync("https", $"{service}-ssl{suffix}", errors, cancellationToken),
            .. await QueryAsync("http", $"{service}{suffix}", errors, cancellationToken),
        ];
        return targets.Count > 0 ? targets : throw new IOException(string.Join('\n', errors));
    }

    private async Task<IEnumerable<SrvTarget>> QueryAsync(
        string scheme, string service, List<string> errors, CancellationToken cancellationToken)
    {
        string name = $"{service}._tcp.{options.DiscoverySrv}";
        try
        {
            IDnsQueryResponse response = await _client.QueryAsync(
                name, QueryType.SRV, QueryClass.IN, cancellationToken);
            var targets = new List<SrvTarget>();
            foreach (var record in response.Answers.SrvRecords().OrderBy(static record => record.Priority))
            {
                string host = record.Target.Value.TrimEnd('.');
                IPAddress[] addresses = await HostAddresses.FindAsync(host, cancellationToken);
                if (addresses.Length > 0)
                {
                    targets.Add(new SrvTarget(scheme, host, record.Port, addresses)
                    {
                        Priority = record.Priority,
                        Weight = record.Weight,
                    });
                }
            }

            if (targets.Count == 0)
            {
                errors.Add($"error querying DNS SRV records for {service} lookup {name}: no such host");
            }

            return targets;
        }
        catch (DnsResponseException exception)
        {
            errors.Add($"error querying DNS SRV records for {service} lookup {name}: {exception.Message}");
            return [];
        }
    }
}
