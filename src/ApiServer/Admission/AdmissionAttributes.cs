using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>A client's request as webhooks and policies see it (apiserver, pkg/admission: Attributes).</summary>
/// <param name="write">The user, target and options of the request.</param>
/// <param name="path">Kind and subresource.</param>
/// <param name="operation">CREATE, UPDATE, DELETE or CONNECT.</param>
internal sealed class AdmissionAttributes(WriteRequest write, RequestedPath path, string operation)
{
    public WriteRequest Write => write;

    public RequestedPath Path => path;

    public string Operation => operation;

    /// <summary>Null if the request sends a document that is not stored, such as an Eviction.</summary>
    public AdmissionRequest? Attempt { get; private init; }

    /// <summary>In the form of the written kind. Null for a deletion. Mutating webhooks replace it.</summary>
    public ApiDocument? Value { get; set; }

    public KubernetesObject? Before => Attempt?.Before;

    public ApiDocument? Options => Attempt?.Options ?? write.Options;

    public AdmissionNotes Notes => field ??= Attempt is null ? new() : Attempt.Notes ??= new();

    /// <summary>Empty while the name is still to be generated, and in the deletion of a collection.</summary>
    public string Name => path.IsCollection ? "" : ObjectName;

    public string ObjectName => write.Name.Length > 0 ? write.Name : (Value as KubernetesObject)?.Metadata.Name ?? "";

    public bool IsForNamespaces => path.Kind.Description == Namespace.Definition;

    /// <summary>A Namespace object counts as being in its own namespace.</summary>
    public string NamespaceName => IsForNamespaces ? Name : write.Namespace;

    /// <summary>Null for a write that no client asked for.</summary>
    public static AdmissionAttributes? Of(AdmissionRequest attempt) => attempt.Write.Path is not { } path ? null
        : new(attempt.Write, path, attempt.IsDelete ? "DELETE" : attempt.IsCreate ? "CREATE" : "UPDATE")
        {
            Attempt = attempt,
            Value = attempt.IsDelete ? null : attempt.Value,
        };

    public StatusError Forbid(string why) => StatusErrors.NotAdmitted(
        path.Kind.Description, Name, (Value as KubernetesObject)?.Metadata.GenerateName ?? "", why);
}
