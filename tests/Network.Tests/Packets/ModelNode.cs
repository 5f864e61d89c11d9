using Keelson.Network.Rules;
using Keelson.Network.Services;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Network.Tests.Packets;

/// <summary>A node's plans, with a table that gets their scripts as the kernel's would.</summary>
internal sealed class ModelNode
{
    public const string Name = "here";

    private const int Tries = 60;

    private readonly Random _random = new(1);
    private bool _isWritten;

    public ModelNode(IPFamily family = IPFamily.IPv4, string zone = "east")
    {
        Family = family;
        Rules = new FamilyRules(new ProxyNode(Name, family) { Zone = zone, NameServer = At("10.96.0.10") });
        Rules.SetPodRanges(new PodNetworks([Network("10.244.1.0/24")], [Network("10.244.2.0/24")]));
    }

    public IPFamily Family { get; }

    public FamilyRules Rules { get; }

    public ModelTable Table { get; } = new();

    public IPAddress[] Own => [At("192.168.0.1"), At("10.96.0.10"), Rules.Node.Loopback];

    /// <summary>Tests write addresses of IPv4; for the other family they become the end of one of IPv6.</summary>
    public IPAddress At(string address) => IPAddress.Parse(Family == IPFamily.IPv4 ? address : $"fd00::{address}");

    public IPNetwork Network(string text) => new(
        At(text.Split('/')[0]), IPNetwork.Parse(text).PrefixLength + (Family == IPFamily.IPv4 ? 0 : 96));

    public void Set(Service service, params EndpointSlice[] slices) =>
        Rules.SetService(service.Metadata.Namespace, service.Metadata.Name, service, slices);

    /// <returns>The script of the change.</returns>
    public string Write()
    {
        TableScripts scripts = _isWritten ? Rules.Table.TakeChanges() : Rules.Table.TakeAll(startsOver: false);
        _isWritten = true;
        Table.Apply(scripts);
        return scripts.Change;
    }

    public void RemoveUnused() => Table.Apply(new NftScript(Family)
        .Remove(new TableListing(Family, Table.List(Family.Keyword)).FindUnused(Rules.Table.Items)).ToString());

    /// <summary>All that can become of the packet.</summary>
    /// <param name="packet">From the node if it has the source address.</param>
    /// <param name="remembers">Otherwise each try is that of a client that the node does not know.</param>
    public SortedSet<string> Send(Packet packet, bool remembers = false)
    {
        var walk = new PacketWalk(Table, Own, _random);
        SortedSet<string> outcomes = [];
        for (int tries = 0; tries < Tries; tries++)
        {
            outcomes.Add(walk.Send(packet));
            if (!remembers)
            {
                ForgetClients();
            }

            if (!walk.HasDrawn)
            {
                break;
            }
        }

        return outcomes;
    }

    public SortedSet<string> Send(string source, string address, int port, string protocol = "tcp")
    {
        Write();
        return Send(new Packet(At(source), At(address), protocol, port));
    }

    private void ForgetClients()
    {
        foreach (string name in Table.Sets.Keys.Where(static set => set.Split('-')[0] == "clients"))
        {
            Table.Sets[name].Clear();
        }
    }
}
