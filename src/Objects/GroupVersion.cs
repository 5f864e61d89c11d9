namespace Keelson.Objects;

/// <summary>The parts of an apiVersion. The core group's name is empty.</summary>
internal readonly record struct GroupVersion(string Group, string Version)
{
    /// <summary>
    /// Both parts are empty if there are too many slashes (apimachinery, pkg/runtime/schema: ParseGroupVersion).
    /// </summary>
    public static GroupVersion Parse(string apiVersion) => apiVersion.Split('/') switch
    {
        [var version] => new("", version),
        [var group, var version] => new(group, version),
        _ => new("", ""),
    };

    public override string ToString() => $"{Group}/{Version}";
}
