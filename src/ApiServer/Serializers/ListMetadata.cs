using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Serializers;

/// <summary>Metadata of a list.</summary>
/// <param name="Revision">The revision of the whole list.</param>
internal sealed record ListMetadata(Revision Revision)
{
    /// <summary>Token for the next page; empty on the last page.</summary>
    public string Continue { get; init; } = "";

    /// <summary>Number of remaining items; null if unknown.</summary>
    public long? Remaining { get; init; }

    public ListMeta ToMetadata() => new()
    {
        // Lists that are not stored have no version.
        ResourceVersion = Revision.Value == 0 ? "" : Revision.Value.ToString(CultureInfo.InvariantCulture),
        Continue = Continue,
        RemainingItemCount = Remaining,
    };
}
