using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using DnsClient;
using Keelson.Base.Net;

namespace Keelson.StoreServer.Peers;

/// <summary>Reads the records that the system's resolver withholds: it gives one name for an address.</summary>
/// <param name="server">Null for the machine's name servers.</param>
internal sealed class NameRecords(IPEndPoint? server = null, string hostsFile = "/etc/hosts")
{
    /// <summary>A peer gives up after 3 s, and the log should say before that why it is refused.</summary>
    private static readonly TimeSpan ReverseTimeout = TimeSpan.FromSeconds(2.5);

    private NameServer[] Servers => server is null ? FindServers("/etc/resolv.conf") : [server];

    public LookupClient CreateClient() => new(new LookupClientOptions(Servers) { UseCache = false });

    /// <summary>As with Go's net.LookupAddr: all names in the hosts file, or else all PTR records.</summary>
    public async Task<string[]> FindAllAsync(IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            if (ReadHosts(address) is { Length: > 0 } listed)
            {
                return listed;
            }

            // The first server may be the only one that knows private names, so they are asked in their order.
            NameServer[] servers = Servers;
            var client = new LookupClient(new LookupClientOptions(servers)
            {
                UseCache = false,
                UseRandomNameServer = false,
                ContinueOnDnsError = false,
                Retries = 0,
                Timeout = ReverseTimeout / servers.Length,
            });
            IDnsQueryResponse response = await client.QueryReverseAsync(address, cancellationToken);
            return [.. response.Answers.PtrRecords().Select(static record => record.PtrDomainName.Value)];
        }
        catch (Exception exception) when (exception is DnsResponseException or IOException or AggregateException
            or UnauthorizedAccessException or NetworkInformationException or InvalidOperationException)
        {
            // Without a usable name server the address has no names, which the caller reports.
            return [];
        }
    }

    /// <summary>The system may have further sources, such as mDNS. Empty if it knows no name.</summary>
    public static async Task<string[]> AskSystemAsync(IPAddress address, CancellationToken cancellationToken)
    {
        try
        {
            IPHostEntry entry = await Dns.GetHostEntryAsync(address.ToString(), cancellationToken);
            return [entry.HostName];
        }
        catch (SocketException)
        {
            return [];
        }
    }

    /// <summary>
    /// The library finds no server where loopback is the only network, whatever the file says. Without any, Go's
    /// resolver, and so etcd, queries port 53 on loopback.
    /// </summary>
    internal static NameServer[] FindServers(string resolverFile)
    {
        IEnumerable<NameServer> found = OperatingSystem.IsWindows()
            ? NameServer.ResolveNameServers(fallbackToGooglePublicDns: false)
            : ReadRows(resolverFile).Where(static words => words[0] == "nameserver")
                .Select(static words => HostAddresses.Parse(words[1])).OfType<IPAddress>()
                .Select(static address => new NameServer(address));
        return [.. found.DefaultIfEmpty(new NameServer(IPAddress.Loopback))];
    }

    private static IEnumerable<string[]> ReadRows(string file) =>
        from line in File.Exists(file) ? File.ReadAllLines(file) : []
        let words = line.Split('#')[0].Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)
        where words.Length > 1
        select words;

    private string[] ReadHosts(IPAddress address) =>
    [
        .. ReadRows(hostsFile).Where(words => address.Equals(HostAddresses.Parse(words[0])))
            .SelectMany(static words => words[1..]),
    ];
}
