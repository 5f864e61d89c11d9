using System.Net;
using System.Text.Json;
using Keelson.Base.Codec;
using Keelson.Controllers.Cloud;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.Machines.Cloud;

/// <summary>What the file of <c>--cloud-config</c> says (docs/kubernetes/clouds.md).</summary>
/// <param name="Machines">By name.</param>
/// <param name="HasRoutes">This machine gets a route to the pods of each node.</param>
/// <param name="BalancerAddress">Where this machine listens for load balancers; null if it does not.</param>
internal sealed record CloudFile(Dictionary<string, CloudMachine> Machines, bool HasRoutes, IPAddress? BalancerAddress)
{
    public const string IdPrefix = "local://";

    /// <exception cref="IOException">The file cannot be read, or is invalid.</exception>
    public static CloudFile Read(string path)
    {
        try
        {
            using var document = JsonDocument.Parse(
                File.ReadAllText(path),
                new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip });
            Dictionary<string, JsonElement> all =
                FieldsOf(document.RootElement, "machines", "routes", "balancerAddress");
            return new CloudFile(
                all.TryGetValue("machines", out JsonElement machines)
                    ? machines.EnumerateObject().ToDictionary(static property => property.Name, MachineOf)
                    : throw new FormatException("\"machines\" is missing; {} stands for none"),
                all.TryGetValue("routes", out JsonElement routes) && routes.GetBoolean(),
                all.TryGetValue("balancerAddress", out JsonElement address) ? AddressOf(address) : null);
        }
        catch (Exception exception) when (exception is JsonException or FormatException or InvalidOperationException
            or ArgumentException or UnauthorizedAccessException)
        {
            throw new IOException($"--cloud-config {path}: {exception.Message}", exception);
        }
    }

    private static CloudMachine MachineOf(JsonProperty machine)
    {
        Dictionary<string, JsonElement> all =
            FieldsOf(machine.Value, "region", "zone", "type", "internalIP", "externalIP", "off");
        string Label(string name) => !all.TryGetValue(name, out JsonElement found) ? ""
            : found.GetString() is { } text && Names.FaultsOfLabelValue(text).Count == 0 ? text
            : throw new FormatException(
                $"the {name} {found.GetRawText()} of {machine.Name} cannot be the value of a label");
        IEnumerable<NodeAddress> Address(string name, string type) => all.TryGetValue(name, out JsonElement found)
            ? [new() { Type = type, Address = $"{AddressOf(found)}" }]
            : [];
        return new CloudMachine(IdPrefix + machine.Name)
        {
            Region = Label("region"),
            Zone = Label("zone"),
            Type = Label("type"),
            Addresses = all.ContainsKey("internalIP") || !all.ContainsKey("externalIP")
                ? [.. Address("internalIP", "InternalIP"), .. Address("externalIP", "ExternalIP")]
                : throw new FormatException($"{machine.Name} has an externalIP, and so needs an internalIP too"),
            IsOff = all.TryGetValue("off", out JsonElement off) && off.GetBoolean(),
        };
    }

    private static IPAddress AddressOf(JsonElement text) =>
        IPText.TryParse(text.GetString(), out IPAddress? address) && $"{address}" == text.GetString()
            && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any)
            ? address
            : throw new FormatException($"{text.GetRawText()} is not an address such as 192.168.1.5 or fd00::5");

    private static Dictionary<string, JsonElement> FieldsOf(JsonElement value, params string[] known) =>
        value.EnumerateObject().ToDictionary(
            property => known.Contains(property.Name) ? property.Name
                : throw new FormatException($"\"{property.Name}\" is not known; there are {string.Join(", ", known)}"),
            static property => property.Value);
}
