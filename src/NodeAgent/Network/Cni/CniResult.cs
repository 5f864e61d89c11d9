using System.Net;
using System.Text.Json.Nodes;
using Keelson.Network;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The response to ADD: what earlier plugins of the chain have made, and then what this one has.</summary>
internal sealed class CniResult
{
    private readonly CniCall _call;

    public CniResult(CniCall call)
    {
        _call = call;
        Json = call.Configuration["prevResult"]?.DeepClone() as JsonObject ?? [];
        Json["cniVersion"] = call.Version;
    }

    public JsonObject Json { get; }

    public void AddInterface(Link link, bool isInPod)
    {
        var entry = new JsonObject
        {
            ["name"] = link.Name,
            ["mac"] = string.Join(':', link.Mac.ToLowerInvariant().Chunk(2).Select(static pair => new string(pair))),
        };
        if (isInPod)
        {
            entry["sandbox"] = _call.Sandbox;
        }

        Add("interfaces", entry);
    }

    /// <summary>An address of the interface that was added last; a gateway is that of a default route.</summary>
    public void AddAddress(LinkAddress address, IPAddress? gateway)
    {
        var entry = new JsonObject
        {
            ["interface"] = ListOf("interfaces").Count - 1,
            ["address"] = string.Create(CultureInfo.InvariantCulture, $"{address.Address}/{address.PrefixLength}"),
        };
        if (_call.Version.StartsWith("0.", StringComparison.Ordinal))
        {
            entry["version"] = address.Address.Family == IPFamily.IPv4 ? "4" : "6";
        }

        if (gateway is not null)
        {
            entry["gateway"] = $"{gateway}";
            Add("routes", new JsonObject { ["dst"] = $"{gateway.Family.AnyNetwork}", ["gw"] = $"{gateway}" });
        }

        Add("ips", entry);
    }

    private void Add(string list, JsonNode entry) => ListOf(list).Add(entry);

    private JsonArray ListOf(string name) => Json[name] as JsonArray ?? (JsonArray)(Json[name] = new JsonArray());
}
