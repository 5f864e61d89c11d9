using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Admission.Matching;

/// <summary>
/// One pass of webhooks or policies over a request. It reads and converts only what one of them needs, and that once.
/// </summary>
internal sealed class AdmissionPass(AdmissionAttributes attributes, MatchServices services)
{
    private readonly ServedKind[] _others = services.Index.OthersOf(attributes.Path.Kind.Description);
    private Dictionary<ServedKind, VersionedRequest>? _versioned;

    public AdmissionAttributes Attributes => attributes;

    /// <summary>
    /// The group and version in which the filter matches the request; both results are null if it does not match.
    /// </summary>
    public ValueTask<(ServedKind? Form, StatusError? Error)> MatchAsync(RequestFilter filter) =>
        filter.FindForm(attributes, _others) is not { } form ? default
        : filter.NamespaceSelector is null || (attributes.Write.Namespace.Length == 0 && !attributes.IsForNamespaces)
            ? new((form, null))
        : MatchNamespaceAsync(filter, form);

    /// <summary>The request's namespace as the store has it now.</summary>
    public async ValueTask<ApiResult<Namespace>> ReadNamespaceAsync()
    {
        if (attributes.Notes.NamespaceObject is { } known)
        {
            return known;
        }

        ApiResult<KubernetesObject> read = await new ObjectReader(services.Storage)
            .ReadAsync(Namespace.Definition, "", attributes.NamespaceName, attributes.Write.Cancellation);
        return read.IsOK ? attributes.Notes.NamespaceObject = (Namespace)read.Value : read.Error;
    }

    public async ValueTask<ApiResult<VersionedRequest>> ToVersionAsync(ServedKind form)
    {
        if ((_versioned ??= []).TryGetValue(form, out VersionedRequest? known))
        {
            return known;
        }

        (ApiDocument? value, StatusError? error) = await ConvertAsync(attributes.Value, form);
        (ApiDocument? before, error) = error is null ? await ConvertAsync(attributes.Before, form) : (null, error);
        return error is null ? _versioned[form] = new VersionedRequest(attributes, form, value, before) : error;
    }

    /// <summary>Makes what a webhook or a policy has changed the request's value.</summary>
    public async ValueTask<StatusError?> SetValueAsync(ApiDocument changed, ServedKind form)
    {
        _versioned = null;
        ObjectDefaults.Apply(changed);
        if (attributes.Attempt is not { Write: var write } attempt)
        {
            attributes.Value = changed;
            return null;
        }

        var sent = (KubernetesObject)changed;
        ObjectView? view = form.ViewOf(attributes.Path.Subresource);
        ApiResult<KubernetesObject> taken = view is not null
                ? view.ToStored(sent, view is ScaleView ? attempt.Value : attempt.Before)
            : form == write.Kind ? sent
            : await form.ConvertAsync(sent, write.Kind, write.Cancellation);
        if (taken.IsOK)
        {
            ObjectDefaults.Apply(taken.Value, write.Features);
            attributes.Value = attempt.Value = taken.Value;
        }

        return taken.Error;
    }

    private async ValueTask<(ServedKind? Form, StatusError? Error)> MatchNamespaceAsync(
        RequestFilter filter, ServedKind form)
    {
        // A namespace that is being written is matched by its new labels.
        ApiResult<Namespace> ns = attributes is { Value: Namespace sent, Path.Subresource: "" } ? sent
            : attributes.Before is Namespace stored ? stored
            : await ReadNamespaceAsync();
        return (ns.IsOK && LabelSelectors.Matches(filter.NamespaceSelector, ns.Value.Metadata.Labels) ? form : null,
            ns.Error);
    }

    private async ValueTask<(ApiDocument? Value, StatusError? Error)> ConvertAsync(ApiDocument? value, ServedKind form)
    {
        if (attributes.Attempt is not { Write: var write } || value is not KubernetesObject own)
        {
            return (value, null);
        }

        ApiResult<KubernetesObject> shown = form.ViewOf(attributes.Path.Subresource) is { } view ? view.FromStored(own)
            : form == write.Kind ? own
            : await write.Kind.ConvertAsync(own, form, write.Cancellation);
        return (shown.Value, shown.Error);
    }
}
