using System.Text.Json;
using System.Text.Json.Nodes;

namespace Keelson.Network.Routes;

/// <summary>The settings that must be the same on all nodes. The vxlan defaults are flannel's.</summary>
internal sealed record RouteSettings(PodNetworkMode Mode, int Vni = 1, int Port = 8472)
{
    public bool MayUseVxlan => Mode is PodNetworkMode.Auto or PodNetworkMode.Vxlan;

    /// <summary>Takes flannel's backend, unless a mode was chosen (flannel, Documentation/backends.md).</summary>
    /// <param name="json">The text of net-conf.json.</param>
    /// <exception cref="FormatException">The text is not understood.</exception>
    public RouteSettings WithFlannel(string json)
    {
        try
        {
            var anyCase = new JsonNodeOptions { PropertyNameCaseInsensitive = true };
            JsonNode? backend = JsonNode.Parse(json, anyCase)?["Backend"];
            PodNetworkMode mode = (string?)backend?["Type"] switch
            {
                null => PodNetworkMode.Auto,
                "vxlan" => (bool?)backend["DirectRouting"] == true ? PodNetworkMode.Auto : PodNetworkMode.Vxlan,
                "host-gw" => PodNetworkMode.Routes,
                var other => throw new FormatException($"expected the backend vxlan or host-gw, found {other}"),
            };
            return new RouteSettings(
                Mode == PodNetworkMode.Auto ? mode : Mode,
                NumberOf(backend, "VNI", (1 << 24) - 1) ?? Vni,
                NumberOf(backend, "Port", ushort.MaxValue) ?? Port);
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            throw new FormatException(exception.Message, exception);
        }
    }

    private static int? NumberOf(JsonNode? backend, string name, int max) => (int?)backend?[name] switch
    {
        null or 0 => null,
        int number when number > 0 && number <= max => number,
        int number => throw new FormatException(
            string.Create(CultureInfo.InvariantCulture, $"expected a {name} from 1 to {max}, found {number}")),
    };
}
