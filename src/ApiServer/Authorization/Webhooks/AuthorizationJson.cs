using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>Reads the configuration file; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AuthorizationConfiguration))]
internal sealed partial class AuthorizationJson : JsonSerializerContext;
