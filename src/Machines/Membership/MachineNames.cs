using System.Text;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting.Local;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Membership;

/// <summary>
/// Keeps names unique. Two machines with one name would run each other's pods, and the commands that take a name could
/// not tell them apart. Only a master knows the names of arbiters, which have no Node.
/// </summary>
internal static class MachineNames
{
    public const string Path = "names";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static string PathOf(string name) => $"{Path}/{Uri.EscapeDataString(name)}";

    /// <summary>A master's response: the addresses of the machine with this name, one on each line.</summary>
    public static async Task<byte[]> DescribeAsync(string name, IEnumerable<Member> members, ApiClient admin)
    {
        IEnumerable<string> ofMember =
            from member in members where member.Name == name from url in member.PeerURLs select new Uri(url).IdnHost;
        string[] addresses = [.. ofMember.Union(AddressesOf(await admin.FindAsync<Node>("", name)))];
        return Encoding.UTF8.GetBytes(string.Join('\n', addresses));
    }

    public static string[] AddressesOf(Node? node) =>
        [.. from each in node?.Status.Addresses ?? [] where each.Type == "InternalIP" select each.Address];

    /// <summary>A machine at the holder's address is its successor.</summary>
    /// <param name="response">That of a master; null if it does not offer the path.</param>
    /// <exception cref="IOException">Another machine has the name.</exception>
    public static void RequireFree(string name, string address, byte[]? response)
    {
        string[] addresses = Encoding.UTF8.GetString(response ?? []).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (addresses.Length > 0 && !addresses.Contains(address))
        {
            throw RefuseTaken(name, addresses);
        }
    }

    /// <summary>Asks for a machine of the cluster that is about to get another name.</summary>
    /// <exception cref="IOException">A master says that another machine has the name.</exception>
    public static async Task RequireFreeAsync(string directory, MachineFile machine, string name, TimeProvider time)
    {
        using var links = new MachineLinks(directory, machine.Role);
        MasterQuery[] masters =
        [
            .. MasterQueries.OfMembers(directory, links),
            .. machine.IsArbiter ? [] : MasterQueries.OfServers(directory, links, machine.Servers),
        ];
        foreach (MasterQuery ask in masters)
        {
            if ((await TimedQuery.RunAsync(Timeout, time, end => ask(PathOf(name), end))).Response is { } response)
            {
                RequireFree(name, machine.Address, response);
                return;
            }
        }
    }

    public static IOException RefuseTaken(string name, string[] addresses) => new(
        $"the cluster has a machine named {name} at {string.Join(", ", addresses)}: choose another name with "
        + $"--hostname-override, or if that machine is gone for good, run `keelson leave {name}` on a master");
}
