using System.Text.Json.Serialization;

namespace Keelson.Hosting.Local;

/// <summary>The JSON of what machines keep and exchange; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(MachineFile))]
[JsonSerializable(typeof(MasterSecrets))]
internal sealed partial class MachineJson : JsonSerializerContext;
