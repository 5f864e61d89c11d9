using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.ApiServer.Tokens;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Matching;

/// <summary>
/// One pass of webhooks or policies over a request. It reads and converts only what one of them needs, and that once.
/// </summary>
internal sealed class Inspection(Submission submission, MatchServices services)
{
    private readonly ServedKind[] _others = services.Index.OthersOf(submission.Path.Kind.Description);
    private Dictionary<ServedKind, ShownRequest>? _shown;

    public Submission Submission => submission;

    /// <summary>
    /// The group and version in which the filter matches the request; both results are null if it does not match.
    /// </summary>
    public ValueTask<(ServedKind? Form, StatusError? Error)> MatchAsync(RequestFilter filter) =>
        filter.FindForm(submission, _others) is not { } form ? default
        : filter.Spaces is null || (submission.Write.Namespace.Length == 0 && !submission.IsOfNamespaces)
            ? new((form, null))
        : MatchSpaceAsync(filter, form);

    /// <summary>The request's namespace as the store has it now.</summary>
    public async ValueTask<ApiResult<Namespace>> ReadSpaceAsync()
    {
        if (submission.Notes.Space is { } known)
        {
            return known;
        }

        ApiResult<KubernetesObject> read = await new ObjectReader(services.Storage)
            .ReadAsync(Namespace.Definition, "", submission.Space, submission.Write.Cancellation);
        return read.IsOK ? submission.Notes.Space = (Namespace)read.Value : read.Error;
    }

    public async ValueTask<ApiResult<ShownRequest>> ShowAsync(ServedKind form)
    {
        if ((_shown ??= []).TryGetValue(form, out ShownRequest? known))
        {
            return known;
        }

        (ApiDocument? value, StatusError? error) = await ConvertAsync(submission.Value, form);
        (ApiDocument? before, error) = error is null ? await ConvertAsync(submission.Before, form) : (null, error);
        return error is null ? _shown[form] = new ShownRequest(submission, form, value, before) : error;
    }

    /// <summary>Makes what a webhook has changed the request's value.</summary>
    public async ValueTask<StatusError?> TakeAsync(ApiDocument changed, ServedKind form)
    {
        _shown = null;
        ObjectDefaults.Apply(changed);
        if (submission.Attempt is not { Write: var write } attempt)
        {
            submission.Value = changed;
            return null;
        }

        var sent = (KubernetesObject)changed;
        ObjectView? view = form.ViewOf(submission.Path.Subresource);
        ApiResult<KubernetesObject> taken = view is not null
                ? view.Take(sent, view is ScaleView ? attempt.Value : attempt.Before)
            : form == write.Kind ? sent
            : await form.ConvertAsync(sent, write.Kind, write.Cancellation);
        if (taken.IsOK)
        {
            ObjectDefaults.Apply(taken.Value);
            submission.Value = attempt.Value = taken.Value;
        }

        return taken.Error;
    }

    private async ValueTask<(ServedKind? Form, StatusError? Error)> MatchSpaceAsync(
        RequestFilter filter, ServedKind form)
    {
        // A namespace that is being written is matched by its new labels.
        ApiResult<Namespace> space = submission is { Value: Namespace sent, Path.Subresource: "" } ? sent
            : submission.Before is Namespace stored ? stored
            : await ReadSpaceAsync();
        return (space.IsOK && LabelSelectors.Matches(filter.Spaces, space.Value.Metadata.Labels) ? form : null,
            space.Error);
    }

    private async ValueTask<(ApiDocument? Value, StatusError? Error)> ConvertAsync(ApiDocument? value, ServedKind form)
    {
        if (submission.Attempt is not { Write: var write } || value is not KubernetesObject own)
        {
            return (value, null);
        }

        ApiResult<KubernetesObject> shown = form.ViewOf(submission.Path.Subresource) is { } view ? view.Show(own)
            : form == write.Kind ? own
            : await write.Kind.ConvertAsync(own, form, write.Cancellation);
        return (shown.Value, shown.Error);
    }
}
