using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Resources;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry;

/// <summary>
/// What a write wants, whatever is stored. An attempt changes its object, so each one asks for a new one.
/// </summary>
internal sealed record WriteIntent
{
    /// <summary>Makes the object if none is stored; null if one must be.</summary>
    public Func<ApiResult<KubernetesObject>>? Create { get; init; }

    /// <summary>Makes the object from the stored one; null for a creation or a deletion.</summary>
    public ObjectChange? Change { get; init; }

    /// <summary>Set for a deletion.</summary>
    public DeleteOptions? Delete { get; init; }

    /// <summary>The name must be free.</summary>
    public bool IsCreation => Change is null && Delete is null;

    /// <summary>The same for the stored form, if this one is about a view's.</summary>
    public WriteIntent Through(ObjectView view) => this with
    {
        Create = Create is null ? null : () => Take(view, Create()),
        Change = Change is null ? null : view.Through(Change),
    };

    private static ApiResult<KubernetesObject> Take(ObjectView view, ApiResult<KubernetesObject> shown) =>
        shown.IsOK ? view.Take(shown.Value, before: null) : shown;
}
