namespace Keelson.Objects.Defaults;

/// <summary>Default pull policy of an image.</summary>
internal static class PullPolicy
{
    /// <summary>
    /// "Always" for the tag latest, which is also the default tag, because it changes over time (kubernetes,
    /// pkg/util/parsers: ParseImageName).
    /// </summary>
    public static string Of(string image)
    {
        int at = image.IndexOf('@', StringComparison.Ordinal);
        string name = at < 0 ? image : image[..at];
        string last = name[(name.LastIndexOf('/') + 1)..];
        int colon = last.IndexOf(':', StringComparison.Ordinal);
        bool isLatest = colon < 0 ? at < 0 : last[(colon + 1)..] == "latest";
        // Neither an invalid name nor an image's ID has a tag.
        return isLatest && ImageNames.IsValid(image) && !ImageNames.IsID(image) ? "Always" : "IfNotPresent";
    }
}
