using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// An object's namespace and name come from the request's path, because the user was authorized for the path. The body
/// may omit them but not differ (apiserver, pkg/registry/rest/meta.go; pkg/endpoints/handlers/rest.go: checkName).
/// </summary>
internal static class ObjectIdentity
{
    /// <summary>Sets a missing namespace; returns an error if it differs.</summary>
    /// <param name="metadata">The metadata of the object that the client sent.</param>
    /// <param name="ns">The namespace in the path; empty for cluster-scoped kinds.</param>
    public static StatusError? Apply(ObjectMeta metadata, string ns)
    {
        if (ns.Length > 0 && metadata.Namespace.Length > 0 && metadata.Namespace != ns)
        {
            return StatusErrors.BadRequest(
                "the namespace of the provided object does not match the namespace sent on the request");
        }

        metadata.Namespace = ns;
        return null;
    }

    /// <summary>Applies the path's namespace for an update, where the name must match too.</summary>
    public static StatusError? Apply(ObjectMeta metadata, string ns, string name) =>
        Apply(metadata, ns)
        ?? (metadata.Name == name ? null
            : metadata.Name.Length == 0
                ? StatusErrors.BadRequest(
                    $"the name of the object ({name} based on URL) was undeterminable: name must be provided")
                : StatusErrors.BadRequest(
                    $"the name of the object ({metadata.Name}) does not match the name on the URL ({name})"));
}
