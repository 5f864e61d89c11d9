namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The settings of the mutating or the validating webhooks.</summary>
internal sealed class WebhookAdmissionConfiguration
{
    public string KubeConfigFile { get; set; } = "";
}
