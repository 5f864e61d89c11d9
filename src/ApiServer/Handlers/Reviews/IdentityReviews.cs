using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthenticationV1;

namespace Keelson.ApiServer.Handlers.Reviews;

/// <summary>Answers who a user is.</summary>
internal static class IdentityReviews
{
    /// <summary>The client itself: kubectl auth whoami.</summary>
    public static ApiResult<KubernetesObject> Answer(
        SelfSubjectReview review, Requests.UserInfo user, DateTimeOffset now)
    {
        review.Metadata.CreationTimestamp = now;
        review.Status = new SelfSubjectReviewStatus { UserInfo = user.ToDocument() };
        return review;
    }

    /// <summary>
    /// Authenticates a token for another server. A static token has no audience, so none is confirmed for it.
    /// </summary>
    public static async ValueTask<ApiResult<KubernetesObject>> AnswerAsync(
        TokenReview review, RequestAuthenticator authentication, CancellationToken cancellation)
    {
        if (review.Spec.Token.Length == 0)
        {
            return StatusErrors.BadRequest("token is required for TokenReview in authentication");
        }

        List<string>? audiences = review.Spec.Audiences;
        ApiResult<TokenAnswer> found = await authentication.FindAsync(
            review.Spec.Token, audiences is { Count: > 0 } ? audiences : authentication.Audiences, cancellation);
        if (!found.IsOK)
        {
            return found.Error;
        }

        TokenAnswer answer = found.Value;
        review.Status = new TokenReviewStatus
        {
            Authenticated = answer.User is not null,
            User = answer.User?.ToDocument() ?? new(),
            Audiences = answer.User is not null && answer.Audiences.Count > 0 ? [.. answer.Audiences] : null,
            Error = answer.User is not null ? ""
                : answer.Fault.Length > 0 ? $"[invalid bearer token, {answer.Fault}]"
                : "invalid bearer token",
        };
        return review;
    }
}
