namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>The version of the OpenAPI specification.</summary>
internal enum SpecificationVersion
{
    /// <summary>Swagger: one document for the whole API.</summary>
    Two,

    /// <summary>OpenAPI 3: one document for each group version.</summary>
    Three,
}
