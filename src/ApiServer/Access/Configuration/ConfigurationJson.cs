using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Access.Configuration;

/// <summary>Reads configurations; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AuthenticationConfiguration))]
[JsonSerializable(typeof(AuthorizationConfiguration))]
internal sealed partial class ConfigurationJson : JsonSerializerContext;
