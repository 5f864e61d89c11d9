namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>The settings of PodSecurity (pod-security-admission, admission/api/v1).</summary>
internal sealed class PodSecurityConfiguration
{
    /// <summary>By the names of the labels that they stand in for, without the prefix.</summary>
    public Dictionary<string, string> Defaults { get; set; } = [];

    public ExemptionSection Exemptions { get; set; } = new();

    internal sealed class ExemptionSection
    {
        public List<string> Usernames { get; set; } = [];

        public List<string> Namespaces { get; set; } = [];

        public List<string> RuntimeClasses { get; set; } = [];
    }
}
