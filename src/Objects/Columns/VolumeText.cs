using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.Objects.Columns;

/// <summary>Cells that volumes and claims share.</summary>
internal static class VolumeText
{
    private static readonly (string Mode, string Short)[] Modes =
    [
        ("ReadWriteOnce", "RWO"),
        ("ReadOnlyMany", "ROX"),
        ("ReadWriteMany", "RWX"),
        ("ReadWriteOncePod", "RWOP"),
    ];

    public static string AccessModes(List<string>? modes) => string.Join(
        ',', Modes.Where(known => modes?.Contains(known.Mode) == true).Select(static known => known.Short));

    /// <summary>"0" if unknown.</summary>
    public static string Size(Dictionary<string, Quantity>? capacity) =>
        capacity is not null && capacity.TryGetValue("storage", out Quantity size) ? size.ToString() : "0";

    public static string Claim(ObjectReference? claim) =>
        claim is null ? "" : CellText.Path(claim.Namespace, claim.Name);

    public static string StorageClass(ObjectMeta metadata, string? name) =>
        metadata.Annotations?.GetValueOrDefault(WellKnown.BetaClassAnnotation) ?? name ?? "";

    public static string Phase(ObjectMeta metadata, string phase) =>
        metadata.DeletionTimestamp is null ? phase : "Terminating";
}
