using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>A kind whose objects this server serves.</summary>
/// <param name="description">Names, fields and subresources.</param>
/// <param name="strategy">What the server decides for its objects.</param>
/// <param name="view">Set if its objects are stored as another kind.</param>
internal sealed class ServedKind(KindDescription description, ObjectStrategy strategy, ObjectView? view = null)
{
    private volatile bool _isWithdrawn;

    public KindDescription Description => description;

    public ObjectStrategy Strategy => strategy;

    /// <summary>The warning for clients of a deprecated kind; else empty.</summary>
    public string Deprecation { get; init; } = "";

    public StorageCodec Codec { get; init; } = new(description, view);

    /// <summary>Changes in place, so that watches go on. Documents follow with the next set of kinds.</summary>
    public KindPhase Phase { get; set; }

    /// <summary>The kind is no longer served, and its watches end.</summary>
    public bool IsWithdrawn => _isWithdrawn;

    public void Withdraw() => _isWithdrawn = true;

    /// <summary>Whether a subresource is served; the empty name is the object itself.</summary>
    public bool Has(string subresource) =>
        subresource.Length == 0 || description.Subresources.Contains(subresource);

    /// <summary>An object of this custom kind in another of its versions.</summary>
    public ValueTask<ApiResult<KubernetesObject>> ConvertAsync(
        KubernetesObject value, ServedKind target, CancellationToken cancellation) =>
        ((CustomStorageCodec)Codec).Versions.ConvertAsync((CustomObject)value, target.Description, cancellation);

    /// <summary>The form of objects at a subresource's path; null for the main one.</summary>
    public ObjectView? ViewOf(string subresource) => subresource == "scale" ? ScaleView.Instance : view;
}
