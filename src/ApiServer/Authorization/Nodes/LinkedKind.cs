namespace Keelson.ApiServer.Authorization.Nodes;

/// <summary>Kinds whose objects a node may use if its pods do.</summary>
internal enum LinkedKind
{
    Secret,
    ConfigMap,
    VolumeClaim,
    ResourceClaim,
    ServiceAccount,
    Pod,
    Volume,
    VolumeAttachment,
    ResourceSlice,
}
