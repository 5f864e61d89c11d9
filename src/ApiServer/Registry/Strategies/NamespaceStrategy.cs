using Keelson.ApiServer.Admission.Plugins;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry.Strategies;

/// <summary>kubernetes, pkg/registry/core/namespace: strategy.go and storage/storage.go.</summary>
internal sealed class NamespaceStrategy : StatusStrategy<Namespace>
{
    /// <summary>Keeps a deleted namespace until it is empty.</summary>
    private const string Finalizer = "kubernetes";

    /// <summary>A label with the name, so that namespace selectors can match a single namespace.</summary>
    private const string NameLabel = "kubernetes.io/metadata.name";

    public NamespaceStrategy()
        : base(static (to, from) => to.Status = from.Status)
    {
        ErrorsOfName = Names.FaultsOfDnsLabel;
        ReturnsDeleted = true;
    }

    public override void PrepareCreate(KubernetesObject value, WriteRequest request)
    {
        var ns = (Namespace)value;
        ns.Status = new NamespaceStatus { Phase = "Active" };
        List<string> finalizers = ns.Spec.Finalizers ??= [];
        if (!finalizers.Contains(Finalizer))
        {
            finalizers.Add(Finalizer);
        }

        WriteName(value);
    }

    /// <summary>The spec's finalizers can only be removed through the finalize subresource.</summary>
    public override void PrepareUpdate(KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        ((Namespace)value).Spec.Finalizers = ((Namespace)before).Spec.Finalizers;
        WriteName(value);
    }

    /// <summary>
    /// The "finalize" subresource: the namespace controller removes the finalizer once the namespace is empty.
    /// </summary>
    public override KubernetesObject PrepareSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before)
    {
        base.PrepareUpdate(value, before);
        WriteName(value);
        return value;
    }

    public override bool HasFinalizers(KubernetesObject value) =>
        base.HasFinalizers(value) || ((Namespace)value).Spec.Finalizers is { Count: > 0 };

    /// <summary>From now on no objects can be created in it.</summary>
    public override bool BeginDeletion(KubernetesObject value, DeleteOptions options, DateTimeOffset now)
    {
        var ns = (Namespace)value;
        if (ns.Metadata.DeletionTimestamp is not null)
        {
            return ns.Spec.Finalizers is { Count: > 0 };
        }

        ns.Metadata.DeletionTimestamp = now;
        ns.Status.Phase = NamespaceLifecycle.Terminating;
        // Only for a namespace does this older option mean a deletion in the foreground.
        DependentFinalizers.Apply(
            ns.Metadata,
            options.OrphanDependents == false ? new() { PropagationPolicy = "Foreground" } : options,
            Dependents);
        return true;
    }

    public override IReadOnlyList<FieldFault> CheckSubresource(
        WriteRequest request, KubernetesObject value, KubernetesObject before) =>
        request.Subresource == "status" ? [] : KindRules.CheckFinalize((Namespace)value, before, request.Features);

    private static void WriteName(KubernetesObject value) =>
        (value.Metadata.Labels ??= [])[NameLabel] = value.Metadata.Name;
}
