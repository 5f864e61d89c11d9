using Keelson.ApiServer.Registry.Resources;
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
        : request.Write.Subresource == "binding" ? EnterAsync(request)
        : default;

    /// <summary>
    /// For a creation that stores no object, such as an eviction. A pod's binding is left to the condition of its
    /// write, which saves schedulers a read.
    /// </summary>
    public async ValueTask<StatusError?> EnterAsync(AdmissionAttributes sent)
    {
        if (sent.Path.Subresource == "binding")
        {
            return null;
        }

        string name = sent.Write.Namespace;
        ApiResult<KubernetesObject> read =
            await new ObjectReader(storage).ReadAsync(Kind, "", name, sent.Write.Cancellation);
        return read.Value is Namespace { Status.Phase: Terminating }
            ? RefuseTerminating(sent.Forbid, name)
            : read.Error;
    }

    private static StatusError? CheckDeletion(KubernetesObject value) =>
        value is Namespace { Metadata.Name: "default" or "kube-system" or "kube-public" }
            ? StatusErrors.Forbidden(
                Kind.Group, Kind.Plural, value.Metadata.Name, "this namespace may not be deleted")
            : null;

    private static StatusError RefuseTerminating(Func<string, StatusError> forbid, string ns)
    {
        string why = $"unable to create new content in namespace {ns} because it is being terminated";
        return forbid(why) with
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
            : ns.Status.Phase == Terminating ? RefuseTerminating(request.Forbid, name)
            : null;
    }
}
