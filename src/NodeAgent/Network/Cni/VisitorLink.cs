using System.Net;
using System.Text.Json.Nodes;
using Keelson.Base.Codec;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>
/// A network namespace of this process that the plugin has connected as it connects a pod's. The kernel removes the
/// namespace and its link when the process ends. A node has one at a time.
/// </summary>
internal sealed class VisitorLink : IDisposable
{
    private readonly CniCall _call;

    /// <param name="settings">The plugin's part of the runtime's configuration.</param>
    /// <exception cref="IOException">The kernel refuses the namespace or the link.</exception>
    /// <exception cref="CniException">The settings are invalid, or the node has no free address.</exception>
    public VisitorLink(JsonObject settings)
    {
        Network = OpenFile.CreateNetwork();
        Dictionary<string, string> variables = new()
        {
            ["CNI_CONTAINERID"] = "keelson-visitor",
            ["CNI_IFNAME"] = "eth0",
            ["CNI_NETNS"] = $"/proc/self/fd/{Network.Descriptor}",
        };
        _call = new CniCall(variables.GetValueOrDefault, settings);
        try
        {
            CniCommands.Run("DEL", _call);
            JsonArray given = CniCommands.Run("ADD", _call)!["ips"]!.AsArray();
            Addresses = [.. given.Select(static each => IPText.Parse($"{each!["address"]}".Split('/')[0]))];
        }
        catch
        {
            Network.Dispose();
            throw;
        }
    }

    public OpenFile Network { get; }

    public IReadOnlyList<IPAddress> Addresses { get; }

    /// <exception cref="IOException">The link was not removed. It then ends with its last socket.</exception>
    public void Dispose()
    {
        using OpenFile network = Network;
        CniCommands.Run("DEL", _call);
    }
}
