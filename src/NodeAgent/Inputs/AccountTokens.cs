using System.Buffers.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.Client;
using Keelson.NodeAgent.Configs;
using Keelson.NodeAgent.Context;
using Keelson.Objects.AuthenticationV1;

namespace Keelson.NodeAgent.Inputs;

/// <summary>
/// Tokens of a pod's service account, renewed when four fifths of their lifetime have passed (kubernetes,
/// pkg/kubelet/token/token_manager.go).
/// </summary>
internal sealed class AccountTokens(AgentContext agent)
{
    private readonly Dictionary<TokenPurpose, CachedToken> _tokens = [];

    /// <summary>The key that a token names in its header (RFC 7515, section 4.1.4); null if it names none.</summary>
    public static string? FindKeyId(string token)
    {
        try
        {
            return (JsonNode.Parse(Base64Url.DecodeFromChars(token.Split('.')[0])) as JsonObject)?["kid"]?.ToString();
        }
        catch (Exception exception) when (exception is FormatException or JsonException)
        {
            // The API does not promise that its tokens can be read.
            return null;
        }
    }

    /// <returns>At least the tokens that are wanted.</returns>
    /// <exception cref="ConfigException">The API server gives none.</exception>
    public async Task<Dictionary<TokenPurpose, string>> ReadAsync(
        Pod pod, IEnumerable<TokenPurpose> wanted, CancellationToken cancellation)
    {
        foreach (TokenPurpose purpose in wanted)
        {
            DateTimeOffset now = agent.Time.GetUtcNow();
            // A token expires by the wall clock, which goes on while the machine sleeps, but may also be set back.
            if (!_tokens.TryGetValue(purpose, out CachedToken? known)
                || known.RenewAt <= now || known.SteadyRenewAt <= agent.Clock.Now)
            {
                TokenRequest response = await RequestAsync(pod, purpose, cancellation);
                TimeSpan use = ((response.Status.ExpirationTimestamp ?? now) - now) * 0.8;
                _tokens[purpose] = new CachedToken(response.Status.Token, now + use, agent.Clock.Now + use)
                {
                    End = response.Status.ExpirationTimestamp ?? now,
                };
            }
        }

        return _tokens.ToDictionary(static pair => pair.Key, static pair => pair.Value.Text);
    }

    /// <summary>When a token that was read is no longer valid.</summary>
    public DateTimeOffset EndOf(TokenPurpose purpose) => _tokens[purpose].End;

    private async Task<TokenRequest> RequestAsync(Pod pod, TokenPurpose purpose, CancellationToken cancellation)
    {
        var body = new TokenRequest
        {
            Spec = new TokenRequestSpec
            {
                Audiences = purpose.Audience.Length > 0 ? [purpose.Audience] : null,
                ExpirationSeconds = purpose.Seconds,
                BoundObjectRef = new BoundObjectReference
                {
                    Kind = "Pod",
                    ApiVersion = "v1",
                    Name = pod.Metadata.Name,
                    Uid = pod.Metadata.Uid,
                },
            },
        };
        var request = new ApiRequest(ApiVerb.Create, ServiceAccount.Definition)
        {
            Namespace = pod.Metadata.Namespace,
            Name = pod.Spec.ServiceAccountName.Length > 0 ? pod.Spec.ServiceAccountName : "default",
            Subresource = "token",
            Body = body,
            Answer = TokenRequest.Definition,
        };
        try
        {
            return (TokenRequest)await agent.Client.Connection.SendAsync(request, cancellation);
        }
        catch (Exception exception) when (ApiException.IsFailedRequest(exception))
        {
            throw new ConfigException($"failed to fetch token: {exception.Message}");
        }
    }

    private sealed record CachedToken(string Text, DateTimeOffset RenewAt, DateTimeOffset SteadyRenewAt)
    {
        public DateTimeOffset End { get; init; }
    }
}
