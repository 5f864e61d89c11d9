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
    public static ApiResult<KubernetesObject> Answer(
        SelfSubjectRulesReview review, AccessPolicy policy, Authorizer authorizer, UserInfo user)
    {
        if (review.Spec.Namespace.Length == 0)
        {
            return StatusErrors.BadRequest("no namespace on request");
        }

        List<PolicyRule> rules = [];
        List<string> faults = [];
        foreach (AuthorizerStep step in authorizer.Steps)
        {
            string fault = step.Hook is null ? "" : "webhook authorizer does not support user rule resolution";
            rules.AddRange(step.Type == AuthorizerStep.Rbac ? policy.RulesOf(user, review.Spec.Namespace, out fault)
                : step.Type == AuthorizerStep.AlwaysAllow ? RoleAdmission.Everything
                : []);
            faults.AddRange(fault.Length > 0 ? [fault] : []);
        }

        // The response has an empty spec, as upstream's.
        review.Spec = new SelfSubjectRulesReviewSpec();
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
            Incomplete = faults.Count > 0,
            EvaluationError = AccessPolicy.Join(faults),
        };
        return review;
    }
}
