using Keelson.ApiServer.Access.Options;
using Keelson.Objects.AuthenticationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>Asks a webhook whose token it is (apiserver, plugin/pkg/authenticator/token/webhook).</summary>
internal sealed class TokenWebhook : IAuthenticator
{
    private readonly ReviewClient _client;
    private readonly IReadOnlyList<string> _ownAudiences;
    private readonly ReviewCache<TokenResult> _known;

    public TokenWebhook(AccessOptions options, TimeProvider time, ILogger logger)
    {
        ReviewWebhookOptions webhook = options.TokenWebhook!;
        _client = new ReviewClient(options.ReadKubeconfig(webhook.Kubeconfig), webhook.Version, time, logger);
        _ownAudiences = options.ServiceAccounts.Audiences;
        // Errors are not cached: they may be transient.
        _known = new(time, result => result.User is not null ? (true, webhook.AcceptedFor)
            : (false, result.Error.Length == 0 ? webhook.RefusedFor : TimeSpan.Zero));
    }

    public async ValueTask<TokenResult?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        var review = new TokenReview { Spec = new TokenReviewSpec { Token = token, Audiences = [.. audiences] } };
        byte[] request = JsonBytes.Of(json => ObjectJson.Write(json, review));
        return await _known.GetAsync(request, limit => AskAsync(review.Spec, request, limit), cancellation);
    }

    private async Task<TokenResult> AskAsync(TokenReviewSpec spec, byte[] request, CancellationToken cancellation)
    {
        (ApiDocument? response, string error) = await _client.PostAsync(TokenReview.Definition, request, cancellation);
        if (response is not TokenReview { Status: { Authenticated: true, User: { Username.Length: > 0 } user } status })
        {
            error = (response as TokenReview)?.Status.Error ?? error;
            return TokenResult.Refuse(error.Replace(spec.Token, "...", StringComparison.Ordinal));
        }

        // If the webhook returns no audiences, the token is valid for those of the API server.
        string[] common =
            [.. spec.Audiences!.Intersect(status.Audiences is { Count: > 0 } named ? named : _ownAudiences)];
        var found = new Requests.UserInfo(user.Username, user.Groups ?? [])
        {
            Uid = user.Uid,
            Extra = user.Extra ?? [],
        };
        return new TokenResult(common.Length > 0 ? found.AsAuthenticated() : null) { Audiences = common };
    }
}
