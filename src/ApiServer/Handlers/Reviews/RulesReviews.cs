using Keelson.ApiServer.Admission.Permissions;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Authorization.Webhooks;
using Keelson.ApiServer.Requests;
using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.RbacV1;

namespace Keelson.ApiServer.Handlers.Reviews;

/// <summary>Lists the client's permissions in a namespace: kubectl auth can-i --list.</summary>
internal static class RulesReviews
{
    public static ApiResult<KubernetesObject> Handle(
        SelfSubjectRulesReview review, RbacPolicy policy, Authorizer authorizer, UserInfo user)
    {
        if (review.Spec.Namespace.Length == 0)
        {
            return StatusErrors.BadRequest("no namespace on request");
        }

        List<PolicyRule> rules = [];
        List<string> errors = [];
        foreach (AuthorizerStep step in authorizer.Steps)
        {
            string error = step.Hook is null ? "" : "webhook authorizer does not support user rule resolution";
            rules.AddRange(step.Type == AuthorizerStep.Rbac ? policy.RulesOf(user, review.Spec.Namespace, out error)
                : step.Type == AuthorizerStep.AlwaysAllow ? RoleAdmission.Everything
                : []);
            if (error.Length > 0)
            {
                errors.Add(error);
            }
        }

        // The response has an empty spec, as upstream's.
        (review.Metadata, review.Spec) = (new(), new());
        review.Status = new SubjectRulesReviewStatus
        {
            ResourceRules =
            [
                .. from rule in rules
                   where rule.Resources is { Count: > 0 }
                   select new ResourceRule
                   {
                       Verbs = rule.Verbs,
                       ApiGroups = rule.ApiGroups,
                       Resources = rule.Resources,
                       ResourceNames = rule.ResourceNames,
                   },
            ],
            NonResourceRules =
            [
                .. from rule in rules
                   where rule.NonResourceURLs is { Count: > 0 }
                   select new NonResourceRule { Verbs = rule.Verbs, NonResourceURLs = rule.NonResourceURLs },
            ],
            Incomplete = errors.Count > 0,
            EvaluationError = RbacPolicy.Join(errors),
        };
        return review;
    }
}
