using System.Net;
using System.Text.Json.Nodes;
using Keelson.Network;
using Keelson.Network.Routes;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The plugin <c>keelson</c>: it gives a pod its interface and addresses.</summary>
internal sealed class CniCommands(CniCall call, KernelNetwork node)
{
    public static JsonObject? Run(string command, CniCall call)
    {
        using var node = new KernelNetwork();
        var commands = new CniCommands(call, node);
        switch (command)
        {
            case "ADD":
                return commands.Add();
            case "DEL":
                commands.Delete();
                return null;
            case "CHECK":
                commands.Check();
                return null;
            case "GC":
                commands.Collect();
                return null;
            default:
                commands.CheckCapacity();
                return null;
        }
    }

    private JsonObject Add()
    {
        var settings = CniSettings.Of(call.Configuration);
        string name = call.NodeLink;
        using OpenFile sandbox = call.OpenSandbox();
        sandbox.Inside(pod =>
        {
            if (pod.Links.Find(call.PodLink) is not null)
            {
                throw new CniException(CniErrorCode.NotAsExpected, $"{call.Sandbox} already has {call.PodLink}");
            }
        });
        IPAddress[] addresses;
        // The link is made under the lock: a lease without its link counts as free.
        using (var leases = new AddressLeases(settings.DataDirectory))
        {
            addresses = leases.Find(name) is null || node.Links.Find(name) is null
                ? leases.Choose(settings.Ranges, node)
                : throw new CniException(CniErrorCode.NotAsExpected, $"the container is already connected, by {name}");
            leases.Add(name, addresses);
            node.Links.AddVeth(name, call.PodLink, sandbox.Descriptor, settings.Mtu);
        }

        try
        {
            return Connect(sandbox, [.. addresses.Zip(settings.Ranges.Select(PodRanges.GatewayOf), AddressOf)]);
        }
        catch
        {
            node.Links.Remove(name);
            throw;
        }

        static PodAddress AddressOf(IPAddress address, IPAddress gateway) => new(address, gateway);
    }

    private JsonObject Connect(OpenFile sandbox, PodAddress[] addresses)
    {
        var result = new CniResult(call);
        result.AddInterface(PodInterfaces.SetUpNodeEnd(node, call.NodeLink, addresses), isInPod: false);
        sandbox.Inside(
            pod => result.AddInterface(PodInterfaces.SetUpPodEnd(pod, call.PodLink, addresses), isInPod: true));
        // Reading a link lets the kernel notice at once that its other end is up.
        _ = node.Links.Read(call.NodeLink);
        Array.ForEach(
            addresses, address => result.AddAddress(LinkAddress.ForHost(0, address.Address), address.Gateway));
        return result.Json;
    }

    /// <summary>A deletion needs neither the pod's namespace nor valid ranges: a pod can always be removed.</summary>
    private void Delete()
    {
        // This takes the kernel a while, in which others need not wait for the lock.
        node.Links.Remove(call.NodeLink);
        if ($"{call.Configuration["dataDir"]}" is var folder && Directory.Exists(folder))
        {
            using var leases = new AddressLeases(folder);
            leases.Remove(call.NodeLink);
        }
    }

    private void Check()
    {
        IReadOnlyList<IPAddress> addresses;
        using (var leases = new AddressLeases(CniSettings.DataDirectoryOf(call.Configuration)))
        {
            addresses = leases.Find(call.NodeLink)
                ?? throw new CniException(CniErrorCode.UnknownContainer, "the container has no address");
        }

        PodInterfaces.Check(node, call.NodeLink, [], addresses.Select(PodRanges.Only));
        using OpenFile sandbox = call.OpenSandbox();
        IEnumerable<IPNetwork> defaults = addresses.Select(static address => address.Family.AnyNetwork);
        sandbox.Inside(pod => PodInterfaces.Check(pod, call.PodLink, addresses, defaults));
    }

    private void Collect()
    {
        const string field = "cni.dev/valid-attachments";
        // Go writes an empty list as null. Without the field, nothing says that the pods are gone.
        if (!call.Configuration.TryGetPropertyValue(field, out JsonNode? given) || given is not (null or JsonArray)
            || given?.AsArray().Any(static attachment => attachment is not JsonObject) == true)
        {
            throw CniSettings.Invalid(call.Configuration, field, "a list of containerID and ifname");
        }

        HashSet<string> valid =
        [
            .. (given?.AsArray() ?? [])
                .Select(static attachment =>
                    PodInterfaces.NameOf($"{attachment!["containerID"]}", $"{attachment["ifname"]}")),
        ];
        PodInterfaces.RemoveAll(node, CniSettings.DataDirectoryOf(call.Configuration), link => !valid.Contains(link));
    }

    private void CheckCapacity()
    {
        var settings = CniSettings.Of(call.Configuration);
        using var leases = new AddressLeases(settings.DataDirectory);
        try
        {
            _ = leases.Choose(settings.Ranges, node);
        }
        catch (CniException full)
        {
            throw new CniException(CniErrorCode.NotAvailable, full.Message);
        }
    }
}
