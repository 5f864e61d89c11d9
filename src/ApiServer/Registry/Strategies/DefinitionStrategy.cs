using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Custom;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>CustomResourceDefinitions (apiextensions-apiserver, pkg/registry/customresourcedefinition).</summary>
internal sealed class DefinitionStrategy : StatusStrategy<CustomResourceDefinition>
{
    /// <summary>Keeps a deleted definition until its objects are gone.</summary>
    public const string Finalizer = "customresourcecleanup.apiextensions.k8s.io";

    public DefinitionStrategy()
        : base(static (to, from) => to.Status = from.Status.Clone())
    {
        AllowsUnconditionalUpdate = false;
        HasGeneration = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        base.PrepareCreate(value, request);
        EmbeddedDefaults.Prune((CustomResourceDefinition)value);
        RecordStorageVersion((CustomResourceDefinition)value);
    }

    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        EmbeddedDefaults.Prune((CustomResourceDefinition)value);
        RecordStorageVersion((CustomResourceDefinition)value);
    }

    /// <summary>The first deletion adds the finalizer.</summary>
    public override bool BeginDeletion(KubernetesObject value, DeleteOptions options, DateTimeOffset now)
    {
        var definition = (CustomResourceDefinition)value;
        ObjectMeta metadata = value.Metadata;
        if (metadata.DeletionTimestamp is not null)
        {
            return false;
        }

        metadata.DeletionTimestamp = now;
        metadata.Finalizers = [.. (metadata.Finalizers ?? []).Union([Finalizer])];
        CustomResourceDefinitionCondition pending = DefinitionConditions.Of(
            DefinitionConditions.Terminating,
            isTrue: true,
            "InstanceDeletionPending",
            "CustomResourceDefinition marked for deletion; CustomResource deletion will begin soon");
        DefinitionConditions.Set(definition.Status, pending, now);
        return true;
    }

    private static void RecordStorageVersion(CustomResourceDefinition definition)
    {
        if (definition.Spec.Versions?.Find(static version => version.Storage) is { } storage)
        {
            definition.Status.StoredVersions = [.. (definition.Status.StoredVersions ?? []).Union([storage.Name])];
        }
    }
}
