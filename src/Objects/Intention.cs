using Keelson.Objects.MetaV1;

namespace Keelson.Objects;

/// <summary>A user's statement that an object is meant to be as it is, although that is usually a mistake.</summary>
internal static class Intention
{
    public const string Annotation = "status.keelson/intended";

    public static bool IsMarked(ObjectMeta metadata) => metadata.Annotations?.GetValueOrDefault(Annotation) == "true";
}
