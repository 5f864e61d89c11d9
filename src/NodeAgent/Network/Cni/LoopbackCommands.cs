using System.Text.Json.Nodes;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The plugin <c>loopback</c>, which containerd calls for every pod beside the configured one.</summary>
internal static class LoopbackCommands
{
    public const string Type = "loopback";

    private const string Name = "lo";

    /// <summary>Only ADD and CHECK have work: the link ends with its namespace.</summary>
    public static JsonObject? Run(string command, CniCall call)
    {
        if (command is not ("ADD" or "CHECK"))
        {
            return null;
        }

        using OpenFile sandbox = call.OpenSandbox();
        if (command == "CHECK")
        {
            sandbox.Inside(static pod => PodInterfaces.Check(pod, Name, [], []));
            return null;
        }

        var result = new CniResult(call);
        sandbox.Inside(pod =>
        {
            pod.Links.SetUp(Name);
            // In a chain, a runtime would take these addresses for the pod's.
            if (call.Configuration["prevResult"] is null)
            {
                result.AddInterface(pod.Links.Read(Name), isInPod: true);
                pod.Addresses.List().FindAll(static address => address.Link == LocalAddresses.Loopback)
                    .ForEach(address => result.AddAddress(address, gateway: null));
            }
        });
        return result.Json;
    }
}
