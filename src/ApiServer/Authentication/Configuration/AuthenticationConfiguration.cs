using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Authentication.Configuration;

/// <summary>The file of --authentication-config (apiserver, pkg/apis/apiserver/v1/types.go).</summary>
internal sealed class AuthenticationConfiguration
{
    public List<JwtSection> Jwt { get; set; } = [];

    public AnonymousSection? Anonymous { get; set; }

    internal sealed class AnonymousSection
    {
        public bool Enabled { get; set; }

        /// <summary>Empty for all paths.</summary>
        public List<AnonymousCondition> Conditions { get; set; } = [];
    }

    internal sealed record AnonymousCondition
    {
        public string Path { get; set; } = "";
    }

    internal sealed class JwtSection
    {
        public IssuerSection Issuer { get; set; } = new();

        public List<ClaimRule> ClaimValidationRules { get; set; } = [];

        public MappingsSection ClaimMappings { get; set; } = new();

        public List<UserRule> UserValidationRules { get; set; } = [];
    }

    internal sealed class IssuerSection
    {
        public string Url { get; set; } = "";

        [JsonPropertyName("discoveryURL")]
        public string DiscoveryUrl { get; set; } = "";

        public string CertificateAuthority { get; set; } = "";

        public List<string> Audiences { get; set; } = [];

        public string AudienceMatchPolicy { get; set; } = "";

        public string EgressSelectorType { get; set; } = "";
    }

    internal sealed class ClaimRule
    {
        public string Claim { get; set; } = "";

        public string RequiredValue { get; set; } = "";

        public string Expression { get; set; } = "";

        public string Message { get; set; } = "";
    }

    internal sealed class MappingsSection
    {
        public PrefixedClaimSource Username { get; set; } = new();

        public PrefixedClaimSource Groups { get; set; } = new();

        public ClaimSource Uid { get; set; } = new();

        public List<ExtraMapping> Extra { get; set; } = [];
    }

    internal class ClaimSource
    {
        public string Claim { get; set; } = "";

        public string Expression { get; set; } = "";
    }

    internal sealed class PrefixedClaimSource : ClaimSource
    {
        public string? Prefix { get; set; }
    }

    internal sealed class ExtraMapping
    {
        public string Key { get; set; } = "";

        public string ValueExpression { get; set; } = "";
    }

    internal sealed class UserRule
    {
        public string Expression { get; set; } = "";

        public string Message { get; set; } = "";
    }
}
