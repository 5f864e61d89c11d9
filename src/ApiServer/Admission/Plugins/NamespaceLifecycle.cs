using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>
/// Objects can only be created in namespaces that exist and are not terminating, and the namespaces of the system
/// cannot be deleted (apiserver, pkg/admission/plugin/namespace/lifecycle). The namespace is a condition of the
/// creation. So nothing can be created in a namespace after it was found empty and removed.
/// </summary>
internal sealed class NamespaceLifecycle(ObjectStorage storage) : IAdmissionPlugin
{
    /// <summary>The phase of a namespace that is being deleted.</summary>
    public const string Terminating = "Terminating";

    private static readonly KindDescription Kind = Namespace.Definition;

    private readonly ObjectLookup<Namespace> _namespaces = new(storage);

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        request.IsDelete ? new(CheckDeletion(request.Value))
        : request.IsCreate && request.Write.Namespace.Length > 0 ? EnterAsync(request)
        : default;

    private static StatusError? CheckDeletion(KubernetesObject value) =>
        value is Namespace { Metadata.Name: "default" or "kube-system" or "kube-public" }
            ? StatusErrors.Forbidden(
                Kind.Group, Kind.Plural, value.Metadata.Name, "this namespace may not be deleted")
            : null;

    private static StatusError RefuseTerminating(AdmissionRequest request, string ns)
    {
        string why = $"unable to create new content in namespace {ns} because it is being terminated";
        return request.Forbid(why) with
        {
            Causes =
            [
                new StatusCause
                {
                    Reason = "NamespaceTerminating",
                    Message = $"namespace {ns} is being terminated",
                    Field = "metadata.namespace",
                },
            ],
        };
    }

    private async ValueTask<StatusError?> EnterAsync(AdmissionRequest request)
    {
        string name = request.Write.Namespace;
        ApiResult<Found<Namespace>> found = await _namespaces.FindAsync(request, "", name);
        request.FoundNamespace = found.Value;
        return !found.IsOK ? found.Error
            : found.Value.Value is not { } ns ? StatusErrors.NotFound(Kind, name)
            : ns.Status.Phase == Terminating ? RefuseTerminating(request, name)
            : null;
    }
}
