using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Objects.Custom;

/// <summary>What a definition says about one version of its kind, beyond names and schema.</summary>
/// <param name="Scale">Where its objects have their replicas; null if they cannot be scaled.</param>
internal sealed record CustomVersion(CustomColumns Columns, CustomResourceSubresourceScale? Scale)
{
    /// <summary>The version in which the kind's objects are stored.</summary>
    public required string StorageVersion { get; init; }

    /// <summary>Changes with each change of the definition's spec.</summary>
    public required string Source { get; init; }
}
