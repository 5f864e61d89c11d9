using System.Text.Json.Serialization;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>The file of --authorization-config (apiserver, pkg/apis/apiserver/v1/types.go).</summary>
internal sealed class AuthorizationConfiguration
{
    public List<AuthorizerSection> Authorizers { get; set; } = [];

    internal sealed class AuthorizerSection
    {
        public string Type { get; set; } = "";

        public string Name { get; set; } = "";

        public WebhookSection? Webhook { get; set; }
    }

    internal sealed class WebhookSection
    {
        [JsonPropertyName("authorizedTTL")]
        public string AuthorizedTtl { get; set; } = "0";

        public bool CacheAuthorizedRequests { get; set; } = true;

        [JsonPropertyName("unauthorizedTTL")]
        public string UnauthorizedTtl { get; set; } = "0";

        public bool CacheUnauthorizedRequests { get; set; } = true;

        public string Timeout { get; set; } = "0";

        public string SubjectAccessReviewVersion { get; set; } = "";

        public string MatchConditionSubjectAccessReviewVersion { get; set; } = "";

        public string FailurePolicy { get; set; } = "";

        public ConnectionSection ConnectionInfo { get; set; } = new();

        public List<ConditionSection> MatchConditions { get; set; } = [];
    }

    internal sealed class ConnectionSection
    {
        public string Type { get; set; } = "";

        public string KubeConfigFile { get; set; } = "";
    }

    internal sealed class ConditionSection
    {
        public string Expression { get; set; } = "";
    }
}
