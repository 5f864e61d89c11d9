using System.Text.Json;
using System.Text.Json.Serialization;
using Keelson.Network.Routes;
using Keelson.Rpc.Certificates;

namespace Keelson.NodeAgent.Network.WireGuard;

/// <summary>
/// How a node reaches its peers, for <c>keelson status</c> (docs/formats/wireguard.md). No node acts on another's.
/// </summary>
/// <param name="Silent">The first peers that it has not heard in any way for a while.</param>
/// <param name="Relayed">The first peers that it hears only through a relay, each with that relay.</param>
internal sealed record PeerReport(
    int DirectCount,
    int RelayedCount,
    int SilentCount,
    IReadOnlyDictionary<string, string> Relayed,
    IReadOnlyList<string> Silent)
{
    public const int NamesMax = 100;

    /// <summary>The UDP port that machines have to reach.</summary>
    public const int Port = MeshDevices.DirectPort;

    public static string PathIn(string directory) => Path.Combine(directory, "wireguard-peers.json");

    /// <summary>Null if the node does not use WireGuard.</summary>
    /// <param name="directory">The node's.</param>
    public static PeerReport? Find(string directory)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(PathIn(directory)), PeerReportJson.Default.PeerReport);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // A node that runs writes the file again, and says if it cannot.
            return null;
        }
    }

    /// <summary>Writes nothing if the file says the same.</summary>
    public void Save(string directory) =>
        PrivateFiles.Write(PathIn(directory), JsonSerializer.Serialize(this, PeerReportJson.Default.PeerReport));
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(PeerReport))]
internal sealed partial class PeerReportJson : JsonSerializerContext;
