using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>Reads the configuration file; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AuthenticationConfiguration))]
internal sealed partial class AuthenticationJson : JsonSerializerContext;
