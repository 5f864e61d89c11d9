using Keelson.ApiServer.Requests;
using Keelson.Objects.AppsV1;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Custom;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Objects.Selection;

namespace Keelson.ApiServer.Registry.Resources;

/// <summary>
/// The scale subresource: a number of replicas, the same for every kind that has them, so that autoscalers need not
/// know the kind (kubernetes, pkg/registry/apps/deployment/storage: ScaleREST, and others).
/// </summary>
internal sealed class ScaleView() : ObjectView(Scale.Definition)
{
    /// <summary>
    /// What a write finds where a custom object has no number of replicas, so that it shows whether one was set
    /// (apiextensions-apiserver, pkg/registry/customresource/etcd.go).
    /// </summary>
    public const int NoReplicas = int.MinValue;

    public static readonly ScaleView Instance = new();

    /// <summary>Null unless the object is a custom one that does not say how many replicas it wants.</summary>
    public static StatusError? Validate(KubernetesObject value) =>
        value is CustomObject { Kind.Custom.Scale.SpecReplicasPath: var path } custom
        && DottedPaths.ReadNumber(custom.Content, path) is (null, var error)
            ? InternalErrors.Of(error ?? $"the spec replicas field \"{path}\" does not exist")
            : null;

    public override KubernetesObject FromStored(KubernetesObject value)
    {
        (int? wanted, int found, string selector) = value switch
        {
            Deployment { Spec: var spec, Status: var status } =>
                (spec.Replicas, status.Replicas, LabelSelectors.Write(spec.Selector)),
            ReplicaSet { Spec: var spec, Status: var status } =>
                (spec.Replicas, status.Replicas, LabelSelectors.Write(spec.Selector)),
            StatefulSet { Spec: var spec, Status: var status } =>
                (spec.Replicas, status.Replicas, LabelSelectors.Write(spec.Selector)),
            ReplicationController { Spec: var spec, Status: var status } =>
                (spec.Replicas, status.Replicas, LabelSelectors.Write(
                    new LabelSelector { MatchLabels = spec.Selector })),
            CustomObject { Kind.Custom.Scale: { } paths, Content: var content } => (
                (int)(DottedPaths.ReadNumber(content, paths.SpecReplicasPath).Value ?? 0),
                (int)(DottedPaths.ReadNumber(content, paths.StatusReplicasPath).Value ?? 0),
                DottedPaths.ReadText(content, paths.LabelSelectorPath ?? ".").Value ?? ""),
            _ => throw new InvalidOperationException($"{value.Kind} has no scale"),
        };
        return new Scale
        {
            Metadata = new ObjectMeta
            {
                Name = value.Metadata.Name,
                Namespace = value.Metadata.Namespace,
                Uid = value.Metadata.Uid,
                ResourceVersion = value.Metadata.ResourceVersion,
                CreationTimestamp = value.Metadata.CreationTimestamp,
            },
            // The default of a missing field.
            Spec = new ScaleSpec { Replicas = wanted ?? 1 },
            Status = new ScaleStatus { Replicas = found, Selector = selector },
        };
    }

    public override ApiResult<KubernetesObject> ToStored(KubernetesObject served, KubernetesObject? before)
    {
        Invariant.Require(before is not null);
        int replicas = ((Scale)served).Spec.Replicas;
        // Another name or namespace gets its own error later. A cluster-scoped kind ignores the namespace.
        bool isSame = served.Metadata.Name == before.Metadata.Name
            && (!before.Kind.IsNamespaced || served.Metadata.Namespace.Length == 0
                || served.Metadata.Namespace == before.Metadata.Namespace);
        if (isSame && Refuse((Scale)served, before) is { } error)
        {
            return error;
        }

        KubernetesObject value = before.Clone();
        value.Metadata.Name = served.Metadata.Name;
        value.Metadata.Namespace = served.Metadata.Namespace;
        value.Metadata.ResourceVersion = served.Metadata.ResourceVersion;
        SetReplicas(value, replicas);
        // The schema may not know the path.
        return value is CustomObject changed ? CustomVersions.Relabel(changed, value.Kind) : value;
    }

    private static StatusError? Refuse(Scale scale, KubernetesObject before)
    {
        if (before.Kind.Custom?.Scale is { } paths)
        {
            return scale.Spec.Replicas == NoReplicas
                ? StatusErrors.BadRequest($"the spec replicas field \"{paths.SpecReplicasPath}\" cannot be empty")
                : null;
        }

        (string sent, string stored) = (scale.Metadata.Uid, before.Metadata.Uid);
        return StatusErrors.InvalidIfAny(scale, KindRules.Check(scale, null, Names.FaultsOfSubdomain))
            ?? (sent.Length == 0 || sent == stored ? null : StatusErrors.Conflict(
                before.Kind,
                before.Metadata.Name,
                StatusErrors.FailedPrecondition("UID", sent, stored),
                subresource: "scale"));
    }

    private static void SetReplicas(KubernetesObject value, int replicas)
    {
        switch (value)
        {
            case Deployment deployment:
                deployment.Spec.Replicas = replicas;
                break;
            case ReplicaSet set:
                set.Spec.Replicas = replicas;
                break;
            case StatefulSet set:
                set.Spec.Replicas = replicas;
                break;
            case ReplicationController controller:
                controller.Spec.Replicas = replicas;
                break;
            case CustomObject { Kind.Custom.Scale: { } paths } custom:
                var number = new DocumentScalar(ScalarKind.Number, replicas.ToString(CultureInfo.InvariantCulture));
                DottedPaths.Write(custom.Content, paths.SpecReplicasPath, number);
                break;
            default:
                throw new InvalidOperationException($"{value.Kind} has no scale");
        }
    }
}
