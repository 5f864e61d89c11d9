namespace Keelson.ApiServer.Admission.Configuration;

/// <summary>What may be used only where a quota covers it.</summary>
internal sealed class ResourceQuotaConfiguration
{
    public List<LimitedResource> LimitedResources { get; set; } = [];

    internal sealed class LimitedResource
    {
        public string ApiGroup { get; set; } = "";

        public string Resource { get; set; } = "";

        /// <summary>Parts of the names by which quotas count.</summary>
        public List<string> MatchContains { get; set; } = [];

        public List<LimitedScope> MatchScopes { get; set; } = [];
    }

    internal sealed class LimitedScope
    {
        public string ScopeName { get; set; } = "";

        public string Operator { get; set; } = "";

        public List<string> Values { get; set; } = [];
    }
}
