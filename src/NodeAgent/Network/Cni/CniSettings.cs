using System.Net;
using System.Text.Json.Nodes;
using Keelson.Network;

namespace Keelson.NodeAgent.Network.Cni;

/// <summary>The plugin's part of a network configuration.</summary>
/// <param name="Ranges">A pod gets an address from each.</param>
/// <param name="Mtu">The MTU of the pods' interfaces.</param>
/// <param name="DataDirectory">Where the plugin notes which addresses are taken.</param>
internal sealed record CniSettings(IReadOnlyList<IPNetwork> Ranges, int Mtu, string DataDirectory)
{
    /// <summary>The plugin's name in a configuration, and that of its file.</summary>
    public const string Type = WellKnown.OwnNetworkPlugin;

    /// <exception cref="CniException">A field is missing or wrong.</exception>
    public static CniSettings Of(JsonObject configuration)
    {
        const string ranges = "a list with a network of one family or of each, such as [\"10.244.1.0/24\"]";
        JsonArray given = configuration["ranges"] as JsonArray ?? [];
        IPNetwork[] parsed =
        [
            .. Addresses.ParseNetworks(given.Select(static network => $"{network}"))
                .DistinctBy(static range => range.BaseAddress.Family),
        ];
        int mtu = 1500;
        if (configuration["mtu"] is { } size && !(size is JsonValue number && number.TryGetValue(out mtu) && mtu > 0))
        {
            throw Invalid(configuration, "mtu", "a number of bytes");
        }

        return parsed.Length > 0 && parsed.Length == given.Count
            ? new CniSettings(parsed, mtu, DataDirectoryOf(configuration))
            : throw Invalid(configuration, "ranges", ranges);
    }

    public static string DataDirectoryOf(JsonObject configuration) => $"{configuration["dataDir"]}" is ['/', ..] path
        ? path
        : throw Invalid(configuration, "dataDir", "an absolute path");

    public static CniException Invalid(JsonObject configuration, string field, string expected) => new(
        CniErrorCode.InvalidConfiguration,
        $"{field}: expected {expected}, found {configuration[field]?.ToJsonString() ?? "nothing"}");

    public JsonObject ToJson() => new()
    {
        ["type"] = Type,
        ["ranges"] = new JsonArray([.. Ranges.Select(static range => (JsonNode)range.ToString())]),
        ["mtu"] = Mtu,
        ["dataDir"] = DataDirectory,
    };
}
