using Keelson.ApiServer.Access.Options;
using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authentication.Configuration;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Requests;
using Keelson.Cel.Evaluation;
using Keelson.Cel.Values;
using Keelson.Objects.AuthorizationV1;

namespace Keelson.ApiServer.Authorization.Webhooks;

/// <summary>Asks a webhook whether a user may do something (apiserver, plugin/pkg/authorizer/webhook).</summary>
internal sealed class WebhookAuthorizer(ReviewClient client, ReviewWebhookOptions options, TimeProvider time)
{
    private readonly ReviewCache<AccessDecision> _known = new(time, decision => (
        decision.IsAllowed,
        decision.Error is not null ? TimeSpan.Zero : decision.IsAllowed ? options.AcceptedFor : options.RefusedFor));

    /// <summary>The webhook is called only if none of them is false.</summary>
    public IReadOnlyList<ConfiguredExpression> Conditions { get; init; } = [];

    /// <summary>Otherwise the next authorizer decides when the webhook or a condition fails.</summary>
    public bool DeniesOnFailure { get; init; }

    public WebhookSeries? Series { get; init; }

    public async ValueTask<AccessDecision> DecideAsync(AccessRequest request, CancellationToken cancellation)
    {
        var review = new SubjectAccessReview { Spec = AccessSpecs.Of(request) };
        if (Conditions.Count > 0 && Exclude(request.User, review.Spec) is { } skipped)
        {
            return skipped;
        }

        byte[] attributes = JsonBytes.Of(json => ObjectJson.Write(json, review));
        return await _known.GetAsync(attributes, limit => AskAsync(attributes, limit), cancellation);
    }

    /// <summary>
    /// Null if the webhook is to be called. A false condition takes precedence over errors in other conditions.
    /// </summary>
    private AccessDecision? Exclude(UserInfo user, SubjectAccessReviewSpec spec)
    {
        long started = time.GetTimestamp();
        CelBindings bindings = RequestVariable.Bind(user, spec);
        List<string> errors = [];
        foreach (CelValue result in Conditions.Select(condition => condition.Evaluate(bindings)))
        {
            if (result == CelBool.False)
            {
                Series?.RecordConditions(time.GetElapsedTime(started), isExcluded: true, errors.Count > 0);
                return new AccessDecision(false, "");
            }

            if (result != CelBool.True)
            {
                errors.Add($"cel evaluation error: {result}");
            }
        }

        Series?.RecordConditions(time.GetElapsedTime(started), isExcluded: false, errors.Count > 0);
        return errors.Count == 0 ? null : Fail(RbacPolicy.Join(errors));
    }

    private AccessDecision Fail(string error) => new(false, "") { IsDenied = DeniesOnFailure, Error = error };

    private async Task<AccessDecision> AskAsync(byte[] request, CancellationToken cancellation)
    {
        (ApiDocument? response, string error) =
            await client.PostAsync(SubjectAccessReview.Definition, request, cancellation);
        return response is not SubjectAccessReview { Status: var status } ? Fail(error)
            : new AccessDecision(status.Allowed && !status.Denied, status.Reason)
            {
                IsDenied = status.Denied,
                Error = status.Allowed && status.Denied
                    ? "webhook subject access review returned both allow and deny response"
                    : null,
            };
    }
}
