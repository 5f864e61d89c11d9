using System.Text.Json;
using System.Text.Json.Serialization;

namespace Keelson.NodeAgent.Network.Routes;

/// <summary>The nodes that do not answer this one's pings through VXLAN (docs/formats/machine.md).</summary>
/// <param name="IsChecking">Some path has neither answered since the start, nor been silent for long enough.</param>
/// <param name="Silent">The first nodes that do not answer through VXLAN.</param>
/// <param name="Cut">Those of them that do answer at their own address.</param>
internal sealed record VxlanReport(bool IsChecking, IReadOnlyList<string> Silent, IReadOnlyList<string> Cut)
{
    public const int NamesMax = 100;

    public static string PathIn(string directory) => Path.Combine(directory, "vxlan-paths.json");

    /// <summary>Null if the node checks no VXLAN paths.</summary>
    /// <param name="directory">The node's.</param>
    public static VxlanReport? Find(string directory)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(PathIn(directory)), VxlanReportJson.Default.VxlanReport);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            // A node that runs writes the file again, and says if it cannot.
            return null;
        }
    }

    public string ToJson() => JsonSerializer.Serialize(this, VxlanReportJson.Default.VxlanReport);
}

/// <summary>Generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(VxlanReport))]
internal sealed partial class VxlanReportJson : JsonSerializerContext;
