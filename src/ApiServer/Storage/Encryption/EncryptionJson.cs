using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>Reads configurations; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    AllowDuplicateProperties = false)]
[JsonSerializable(typeof(EncryptionConfiguration))]
internal sealed partial class EncryptionJson : JsonSerializerContext;
