using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>Writes an OpenAPI document for some group versions.</summary>
internal static class OpenApiDocument
{
    /// <param name="version">The version of the OpenAPI specification.</param>
    /// <param name="described">The group versions to describe.</param>
    /// <param name="definitions">Writes the schemas.</param>
    /// <param name="others">Paths to describe that belong to no group version.</param>
    public static void Write(
        JsonWriter json,
        SpecificationVersion version,
        IEnumerable<ServedGroupVersion> described,
        DefinitionWriter definitions,
        params IEnumerable<DiscoveryPath> others)
    {
        var paths = new PathWriter(json, version, definitions);
        bool isV2 = version == SpecificationVersion.Two;
        DiscoveryPath[] discovery = [.. others, .. DiscoveryPath.In(described)];
        bool isCustom = discovery.Length == 0;
        json.Object(() =>
        {
            json.Text(isV2 ? "swagger" : "openapi", isV2 ? "2.0" : "3.0.0");
            json.Object("info", () =>
            {
                json.Text("title", isCustom ? "Kubernetes CRD Swagger" : "Kubernetes");
                json.Text("version", isCustom ? "v0.1.0" : definitions.Features.Version.ToGitVersion());
            });
            json.Object("paths", () =>
            {
                Array.ForEach(discovery, paths.Write);
                foreach (ResourcePath path in described.SelectMany(each =>
                    each.Resources.SelectMany(resource => ResourcePath.Of(each, resource))))
                {
                    paths.Write(path);
                }
            });
            if (isV2)
            {
                json.Property("definitions");
                definitions.WriteAll();
                json.Object("parameters", paths.WriteShared);
                json.Object("securityDefinitions", () => WriteBearerToken(json));
                json.Property("security");
                json.Raw("""[{"BearerToken":[]}]"""u8);
                return;
            }

            json.Object("components", () =>
            {
                json.Property("schemas");
                definitions.WriteAll();
                if (!isCustom)
                {
                    json.Object("securitySchemes", () => WriteBearerToken(json));
                }
            });
        });
    }

    /// <summary>Generated clients send a token only if the document names this scheme.</summary>
    private static void WriteBearerToken(JsonWriter json) => json.Object("BearerToken", () =>
    {
        json.Text("type", "apiKey");
        json.Text("name", "authorization");
        json.Text("in", "header");
        json.Text("description", "The word Bearer, a space and a token.");
    });
}
