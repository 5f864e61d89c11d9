using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthenticationV1;

namespace Keelson.ApiServer.Handlers.Reviews;

/// <summary>Answers who a user is.</summary>
internal static class IdentityReviews
{
    /// <summary>The client itself: kubectl auth whoami.</summary>
    public static ApiResult<KubernetesObject> Handle(
        SelfSubjectReview review, Requests.UserInfo user, DateTimeOffset now)
    {
        review.Metadata = new() { CreationTimestamp = now };
        review.Status = new SelfSubjectReviewStatus { UserInfo = user.ToDocument() };
        return review;
    }

    /// <summary>
    /// Authenticates a token for another server. A static token has no audience, so none is confirmed for it.
    /// </summary>
    public static async ValueTask<ApiResult<KubernetesObject>> HandleAsync(
        TokenReview review, RequestAuthenticator authentication, CancellationToken cancellation)
    {
        if (review.Spec.Token.Length == 0)
        {
            return StatusErrors.BadRequest("token is required for TokenReview in authentication");
        }

        List<string>? audiences = review.Spec.Audiences;
        ApiResult<TokenResult> found = await authentication.FindAsync(
            review.Spec.Token, audiences is { Count: > 0 } ? audiences : authentication.Audiences, cancellation);
        if (!found.IsOK)
        {
            return found.Error;
        }

        TokenResult result = found.Value;
        review.Status = new TokenReviewStatus
        {
            Authenticated = result.User is not null,
            User = result.User?.ToDocument() ?? review.Status.User,
            Audiences = result.User is not null && result.Audiences.Count > 0 ? [.. result.Audiences]
                : result.User is null ? review.Status.Audiences : null,
            Error = result.User is not null ? ""
                : result.Error.Length > 0 ? $"[invalid bearer token, {result.Error}]"
                : "invalid bearer token",
        };
        return review;
    }
}
