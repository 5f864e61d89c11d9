using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// A node gets tokens only for its own pods, each bound to the pod and limited to the audiences that the pod names
/// or a role allows (kubernetes, plugin/pkg/admission/noderestriction/admission.go: admitServiceAccount).
/// </summary>
internal static class NodeTokenRules
{
    /// <summary>Null if the request names a pod.</summary>
    public static string? Validate(TokenRequest request) => request.Spec.BoundObjectRef switch
    {
        not { ApiVersion: "v1", Kind: "Pod", Name.Length: > 0 } => "node requested token not bound to a pod",
        { Uid: "" } => "node requested token with a pod binding without a uid",
        _ => null,
    };

    /// <summary>Null if the pod is the node's, and the one that the request means.</summary>
    /// <param name="node">The node that asks.</param>
    /// <param name="request">The token request names the pod.</param>
    /// <param name="pod">The pod of that name.</param>
    public static string? Validate(string node, TokenRequest request, Pod pod)
    {
        string uid = request.Spec.BoundObjectRef!.Uid;
        return uid != pod.Metadata.Uid
                ? $"the UID in the bound object reference ({uid}) does not match the UID in record. The object might "
                    + "have been deleted and then recreated"
            : pod.Spec.NodeName != node ? "node requested token bound to a pod scheduled on a different node"
            : request.Spec.Audiences is { Count: > 1 } ? "node may only request 0 or 1 audiences"
            : null;
    }

    public static IEnumerable<string> AudiencesOf(Pod pod) => (pod.Spec.Volumes ?? [])
        .SelectMany(static volume => volume.Projected?.Sources ?? [])
        .Select(static source => source.ServiceAccountToken?.Audience).OfType<string>();

    public static string RefuseAudience(string node, string audience) =>
        $"audience \"{audience}\" not found in pod spec volume, system:node:{node} is not authorized to request tokens "
        + "for this audience";
}
