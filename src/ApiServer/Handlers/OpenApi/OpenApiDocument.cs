using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>Writes an OpenAPI document for some group versions.</summary>
internal static class OpenApiDocument
{
    /// <param name="version">Of the OpenAPI specification.</param>
    /// <param name="described">The group versions to describe.</param>
    /// <param name="definitions">Writes the schemas.</param>
    public static void Write(
        JsonWriter json,
        SpecificationVersion version,
        IEnumerable<ServedGroupVersion> described,
        DefinitionWriter definitions)
    {
        var paths = new PathWriter(json, version, definitions);
        bool isV2 = version == SpecificationVersion.Two;
        json.Object(() =>
        {
            json.Text(isV2 ? "swagger" : "openapi", isV2 ? "2.0" : "3.0.0");
            json.Object("info", () =>
            {
                bool isCustom = described.SelectMany(static each => each.Resources)
                    .All(static resource => resource.Kind.Custom is not null);
                json.Text("title", isCustom ? "Kubernetes CRD Swagger" : "Kubernetes");
                json.Text("version", isCustom ? "v0.1.0" : definitions.Served.ToGitVersion());
            });
            json.Object("paths", () =>
            {
                foreach (ResourcePath path in described.SelectMany(each =>
                    each.Resources.SelectMany(resource => ResourcePath.Of(each, resource))))
                {
                    paths.Write(path);
                }
            });
            json.Property(isV2 ? "definitions" : "components");
            if (isV2)
            {
                definitions.WriteAll();
                return;
            }

            json.Object(() =>
            {
                json.Property("schemas");
                definitions.WriteAll();
            });
        });
    }
}
