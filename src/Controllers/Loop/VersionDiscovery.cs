using Keelson.Objects.Patches;
using Keelson.Objects.Schemas;

namespace Keelson.Controllers.Loop;

/// <summary>Reads an API server's /version (apimachinery, pkg/version: Info).</summary>
internal static class VersionDiscovery
{
    /// <summary>The document has no kind. One without a schema keeps all its fields.</summary>
    private static readonly KindDescription Untyped = CustomKinds.Describe(new(), new(), new SchemaCompiler());

    public static async Task<FeatureSet?> ReadAsync(ApiClient client, CancellationToken cancellation)
    {
        var info = (CustomObject)await client.Connection.SendAsync(
            new ApiRequest(ApiVerb.Get, Untyped) { Path = "/version" }, cancellation);
        // Every supported version has this field. "minor" is that of the program, which may be newer.
        return info.Content.Find("emulationMinor") is DocumentScalar minor
            && KubernetesVersion.TryParse($"1.{minor.Text}", out KubernetesVersion version)
            ? new FeatureSet(version)
            : null;
    }
}
