using Keelson.ApiServer.Authentication;
using Keelson.ApiServer.Authorization;
using Keelson.ApiServer.Authorization.Rbac;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.ManagedFields;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.AuthorizationV1;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Handlers.Reviews;

/// <summary>
/// Reviews: questions about users and permissions. A client asks by creating an object, which is returned with the
/// response and not stored.
/// </summary>
internal sealed class ReviewDispatcher(
    RbacCache rbac, Authorizer authorizer, RequestAuthenticator authentication, TimeProvider time)
{
    public static readonly IReadOnlyList<KindDescription> Kinds =
    [
        SelfSubjectReview.Definition,
        TokenReview.Definition,
        LocalSubjectAccessReview.Definition,
        SelfSubjectAccessReview.Definition,
        SelfSubjectRulesReview.Definition,
        SubjectAccessReview.Definition,
    ];

    /// <summary>The kind of review; null if the request is for something else.</summary>
    public static KindDescription? Find(RequestInfo info)
    {
        foreach (KindDescription kind in Kinds)
        {
            if (kind.Plural == info.Resource && kind.Group == info.Group && kind.Version == info.Version)
            {
                return kind;
            }
        }

        return null;
    }

    /// <summary>Null if the request is for something else.</summary>
    public async ValueTask<Response?> HandleAsync(ApiCall call)
    {
        RequestInfo info = call.Info;
        if (Find(info) is not { } kind)
        {
            return null;
        }

        if (!info.IsPathOf(kind))
        {
            return StatusErrors.NoSuchPath;
        }

        if (info.Verb != "create" || !info.IsVerbOf(kind))
        {
            return StatusErrors.MethodNotAllowed;
        }

        if (RequestOptions.Check(call, call.ReadDryRun()) is { } invalid)
        {
            return invalid;
        }

        ApiResult<KubernetesObject> body = await ObjectBody.ReadAsync(call, kind);
        if (body.IsOK)
        {
            ObjectLifecycle.Wipe(body.Value.Metadata);
            string manager =
                ManagerNames.Of(call.Query("fieldManager"), call.Http.Request.Headers.UserAgent.ToString());
            FieldManager.RecordUnstored(body.Value, manager, ObjectLifecycle.Now(time));
        }

        ApiResult<KubernetesObject> response = body.IsOK ? await HandleAsync(body.Value, call) : body;
        return response.IsOK
            ? new NegotiatedResponse(response.Value) { Code = StatusCodes.Status201Created }
            : response.Error;
    }

    private ValueTask<ApiResult<KubernetesObject>> HandleAsync(KubernetesObject request, ApiCall call) =>
        request switch
        {
            SelfSubjectReview review => new(IdentityReviews.Handle(review, call.User, ObjectLifecycle.Now(time))),
            TokenReview review => IdentityReviews.HandleAsync(review, authentication, call.Cancellation),
            LocalSubjectAccessReview review => AccessReviews.HandleAsync(review, authorizer, call),
            SelfSubjectAccessReview review => AccessReviews.HandleAsync(review, authorizer, call),
            SelfSubjectRulesReview review => new(RulesReviews.Handle(review, rbac.Current, authorizer, call.User)),
            SubjectAccessReview review => AccessReviews.HandleAsync(review, authorizer, call),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
}
