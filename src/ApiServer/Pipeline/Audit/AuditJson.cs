using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Pipeline.Audit;

/// <summary>Reads policies; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true)]
[JsonSerializable(typeof(AuditPolicy))]
internal sealed partial class AuditJson : JsonSerializerContext;
