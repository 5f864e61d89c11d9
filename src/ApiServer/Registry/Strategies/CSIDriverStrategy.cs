using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// Its generation counts changes, but does not start at 1 (kubernetes, pkg/registry/storage/csidriver).
/// </summary>
internal sealed class CSIDriverStrategy : ObjectStrategy
{
    public CSIDriverStrategy()
    {
        AllowsUnconditionalUpdate = false;
        ReturnsDeleted = true;
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before) =>
        value.Metadata.Generation += HasSpecChanged(value, before) ? 1 : 0;
}
