using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// The source of a new volume has two fields: dataSource, for claims and snapshots only, and the newer dataSourceRef,
/// for any object. Each is copied to the other, so that clients may read either (kubernetes,
/// pkg/api/persistentvolumeclaim/util.go).
/// </summary>
internal static class VolumeDataSources
{
    private const string SnapshotGroup = "snapshot.storage.k8s.io";

    public static void Complete(PersistentVolumeClaimSpec spec, PersistentVolumeClaimSpec? before)
    {
        // Sources in other namespaces need a feature gate that is off by default.
        if (spec.DataSourceRef?.Namespace is { Length: > 0 } && before?.DataSourceRef is null)
        {
            spec.DataSourceRef = null;
        }

        // Upstream has always dropped other sources from the old field, and old clients rely on that.
        bool isNew = before is null or { DataSource: null, DataSourceRef: null };
        if (isNew && spec.DataSourceRef is null && !IsKnown(spec.DataSource))
        {
            spec.DataSource = null;
        }

        if (spec is { DataSource: { } old, DataSourceRef: null })
        {
            spec.DataSourceRef =
                new TypedObjectReference { ApiGroup = old.ApiGroup, Kind = old.Kind, Name = old.Name };
        }
        else if (spec is { DataSource: null, DataSourceRef: { Namespace: null or "" } source })
        {
            spec.DataSource =
                new TypedLocalObjectReference { ApiGroup = source.ApiGroup, Kind = source.Kind, Name = source.Name };
        }
    }

    private static bool IsKnown(TypedLocalObjectReference? source) =>
        source is { ApiGroup: null or "", Kind: "PersistentVolumeClaim" }
            or { ApiGroup: SnapshotGroup, Kind: "VolumeSnapshot" };
}
