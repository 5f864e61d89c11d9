using Keelson.ApiServer.Requests;
using Keelson.Objects.MetaV1;
using Microsoft.AspNetCore.Http.Features;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>A write's target and options, without the object.</summary>
/// <param name="Namespace">Empty for cluster-scoped kinds.</param>
/// <param name="Name">Empty for a creation, where the body has the name.</param>
internal sealed record WriteRequest(ServedKind Kind, string Namespace, string Name)
{
    /// <summary>The form in which the client sends and receives the object; null for the stored one.</summary>
    public ObjectView? View { get; init; }

    /// <summary>The form that the client sent, if its own rules apply in addition.</summary>
    public ObjectView? Rules { get; init; }

    /// <summary>The kind of the request's body.</summary>
    public KindDescription BodyKind => (View?.Served ?? Kind).Description;

    /// <summary>"status", for example; empty for the whole object.</summary>
    public string Subresource { get; init; } = "";

    /// <summary>The kind in the path. Permissions and errors use it: some kinds are served in two groups.</summary>
    public KindDescription PathKind { get; init; } = Kind.Description;

    /// <summary>
    /// Null if the server writes by itself, or as a step of another request. Webhooks and policies do not see that.
    /// </summary>
    public RequestedPath? Path { get; init; }

    /// <summary>Decides which fields and rules apply.</summary>
    public FeatureSet Features { get; init; } = FeatureSet.Newest;

    public UserInfo User { get; init; } = UserInfo.Anonymous;

    public bool IsDryRun { get; init; }

    /// <summary>
    /// The client's CreateOptions, UpdateOptions, PatchOptions or DeleteOptions; null if the server writes by itself.
    /// </summary>
    public ApiDocument? Options { get; init; }

    /// <summary>
    /// The field manager that owns the fields which the write sets; null if managedFields do not record it.
    /// </summary>
    public string? Manager { get; init; }

    /// <summary>Set for an update or a patch: whether its user may create the object, should it be missing.</summary>
    public Func<ValueTask<StatusError?>>? AuthorizeCreation { get; init; }

    /// <summary>Takes warnings for the client; null if there is none.</summary>
    public ResponseWarnings? Warnings { get; init; }

    /// <summary>The context of the client's request; null if the server writes by itself.</summary>
    public IFeatureCollection? HttpFeatures { get; init; }

    /// <summary>Takes annotations for the audit log; null if the request is not recorded.</summary>
    public AuditNotes? Audit { get; init; }

    /// <summary>The term of the leader who decided on the write; empty if no leader did.</summary>
    public string LeaseTerm { get; init; } = "";

    public required CancellationToken Cancellation { get; init; }

    /// <summary>The same write for the stored form.</summary>
    public WriteRequest Without(ObjectView view) => this with { View = null, Rules = view.HasRules ? view : null };

    /// <summary>A deletion's body can ask for a dry run too.</summary>
    public WriteRequest With(DeleteOptions options) =>
        this with { IsDryRun = IsDryRun || options.DryRun is { Count: > 0 } };
}
