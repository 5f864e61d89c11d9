using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Serializers;

/// <summary>The progress of a watch.</summary>
/// <param name="Revision">All events up to this revision were sent.</param>
/// <param name="EndsInitialEvents">All initial events were sent.</param>
internal readonly record struct Bookmark(Revision Revision, bool EndsInitialEvents)
{
    /// <summary>A bookmark event has an object with this metadata only.</summary>
    public ObjectMeta ToMetadata() => new()
    {
        ResourceVersion = Revision.Value.ToString(CultureInfo.InvariantCulture),
        Annotations = EndsInitialEvents
            ? new Dictionary<string, string> { ["k8s.io/initial-events-end"] = "true" }
            : null,
    };
}
