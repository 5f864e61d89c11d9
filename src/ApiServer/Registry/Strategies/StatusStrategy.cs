using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.FlowcontrolV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>
/// The strategy of kinds with a status subresource: users write the spec, controllers the status, and neither can
/// change the other part.
/// </summary>
/// <param name="copyStatus">Copies the status of the second object to the first.</param>
internal class StatusStrategy<T>(Action<T, T> copyStatus) : ObjectStrategy
    where T : KubernetesObject, new()
{
    /// <summary>A status update may also change labels, owner references and other metadata.</summary>
    public bool StatusUpdatesMetadata { get; init; } = true;

    /// <summary>A status update only replaces status and metadata, so the rest need not be copied.</summary>
    protected virtual bool SharesSpec => false;

    public override void PrepareCreate(KubernetesObject value, WriteRequest request) => copyStatus((T)value, new T());

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before) =>
        copyStatus((T)value, (T)before);

    public override KubernetesObject PrepareStatus(KubernetesObject value, KubernetesObject before)
    {
        var after = (T)(SharesSpec ? before.ShallowClone() : before.Clone());
        after.Metadata = StatusUpdatesMetadata ? value.Metadata : KeepMetadata(after.Metadata, value.Metadata);
        copyStatus(after, (T)value);
        return after;
    }

    /// <summary>Keeps the stored metadata except managedFields, which also record updates of subresources.</summary>
    protected static ObjectMeta KeepMetadata(ObjectMeta metadata, ObjectMeta sent)
    {
        metadata.ManagedFields = sent.ManagedFields;
        if (typeof(T) != typeof(FlowSchema) && typeof(T) != typeof(PriorityLevelConfiguration))
        {
            // apimachinery, pkg/apis/meta/v1/helpers.go: ResetObjectMetaForStatus leaves these.
            (metadata.GenerateName, metadata.Uid) = (sent.GenerateName, sent.Uid);
            metadata.DeletionGracePeriodSeconds = sent.DeletionGracePeriodSeconds;
        }

        return metadata;
    }
}
