using Keelson.Controllers.Plans;
using Keelson.Objects.AuthorizationV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.Credentials;

namespace Keelson.Controllers.Certificates;

/// <summary>
/// Approves the client certificates of nodes, if the requester is authorized to get one (kubernetes,
/// pkg/controller/certificates/approver).
/// </summary>
internal static class ApprovalPlan
{
    private const double RetrySecondsMax = 300;

    public static Plan Of(CertificateSigningRequest value, Moment now)
    {
        if (value.Spec.SignerName != SignerPolicy.NodeClient || value.Status.Certificate is { Length: > 0 }
            || value.Status.Conditions?.Exists(static condition => condition.Type is "Approved" or "Denied") == true
            || SigningRequest.Read(value.Spec.Request) is not { } request
            || SignerPolicy.FindError(value.Spec, request) is not null)
        {
            return Plan.Nothing;
        }

        // Permission may be granted later without a change to the request, so poll, less often as it ages.
        double waited = now.Since(value.Metadata.CreationTimestamp ?? now).TotalSeconds;
        var later = new Plan { RequeueAfter = TimeSpan.FromSeconds(Math.Clamp(waited, 1, RetrySecondsMax)) };
        Plan ofAny = CheckAccess(value, "nodeclient", "kubelet", later);
        return request.CommonName == value.Spec.Username
            ? CheckAccess(value, "selfnodeclient", "self kubelet", ofAny)
            : ofAny;
    }

    private static Plan CheckAccess(CertificateSigningRequest value, string right, string whose, Plan otherwise)
    {
        var review = new SubjectAccessReviewSpec
        {
            User = value.Spec.Username,
            Uid = value.Spec.Uid,
            Groups = value.Spec.Groups,
            Extra = value.Spec.Extra,
            ResourceAttributes = new ResourceAttributes
            {
                Verb = "create",
                Group = value.Kind.Group,
                Version = "*",
                Resource = value.Kind.Plural,
                Subresource = right,
            },
        };
        return new Plan
        {
            Query = new ServerQuery.Access(review, isAllowed => isAllowed ? Approve(value, whose) : otherwise),
        };
    }

    private static Plan Approve(CertificateSigningRequest value, string whose)
    {
        CertificateSigningRequest next = value.Clone();
        (next.Status.Conditions ??= []).Add(new CertificateSigningRequestCondition
        {
            Type = "Approved",
            Status = "True",
            Reason = "AutoApproved",
            Message = $"Auto approving {whose} client certificate after SubjectAccessReview.",
        });
        return new Plan { Writes = [new Write.UpdateApproval(next)] };
    }
}
