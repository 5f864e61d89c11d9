using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>Reads the settings of plugins; generated, as the native program has no reflection.</summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
[JsonSerializable(typeof(AdmissionConfiguration))]
[JsonSerializable(typeof(EventRateConfiguration))]
[JsonSerializable(typeof(PodSecurityConfiguration))]
[JsonSerializable(typeof(ResourceQuotaConfiguration))]
[JsonSerializable(typeof(TolerationConfiguration))]
[JsonSerializable(typeof(UnversionedConfiguration))]
[JsonSerializable(typeof(WebhookAdmissionConfiguration))]
internal sealed partial class AdmissionJson : JsonSerializerContext;
