using Keelson.ApiServer.Access.Options;
using Keelson.Objects.AuthenticationV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Authentication;

/// <summary>Asks a webhook whose token it is (apiserver, plugin/pkg/authenticator/token/webhook).</summary>
internal sealed class TokenWebhook : IAuthenticator
{
    private readonly ReviewClient _client;
    private readonly IReadOnlyList<string> _ownAudiences;
    private readonly AnswerCache<TokenAnswer> _known;

    public TokenWebhook(AccessOptions options, TimeProvider time, ILogger logger)
    {
        ReviewWebhookOptions webhook = options.TokenWebhook!;
        _client = new ReviewClient(options.ReadKubeconfig(webhook.Kubeconfig), webhook.Version, time, logger);
        _ownAudiences = options.ServiceAccounts.Audiences;
        // Errors are not cached: they may be transient.
        _known = new(time, answer => answer.User is not null ? (true, webhook.AcceptedFor)
            : (false, answer.Fault.Length == 0 ? webhook.RefusedFor : TimeSpan.Zero));
    }

    public async ValueTask<TokenAnswer?> FindAsync(
        string token, IReadOnlyList<string> audiences, CancellationToken cancellation)
    {
        var review = new TokenReview { Spec = new TokenReviewSpec { Token = token, Audiences = [.. audiences] } };
        byte[] question = JsonBytes.Of(json => ObjectJson.Write(json, review));
        return await _known.GetAsync(question, limit => AskAsync(review.Spec, question, limit), cancellation);
    }

    private async Task<TokenAnswer> AskAsync(TokenReviewSpec spec, byte[] question, CancellationToken cancellation)
    {
        (ApiDocument? answer, string fault) = await _client.PostAsync(TokenReview.Definition, question, cancellation);
        if (answer is not TokenReview { Status: { Authenticated: true, User: { Username.Length: > 0 } user } status })
        {
            fault = (answer as TokenReview)?.Status.Error ?? fault;
            return TokenAnswer.Refuse(fault.Replace(spec.Token, "...", StringComparison.Ordinal));
        }

        // If the webhook returns no audiences, the token is valid for those of the API server.
        string[] common =
            [.. spec.Audiences!.Intersect(status.Audiences is { Count: > 0 } named ? named : _ownAudiences)];
        var found = new Requests.UserInfo(user.Username, user.Groups ?? [])
        {
            Uid = user.Uid,
            Extra = user.Extra ?? [],
        };
        return new TokenAnswer(common.Length > 0 ? found.AsAuthenticated() : null) { Audiences = common };
    }
}
