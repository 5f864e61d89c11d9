using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.Ownership;

/// <summary>Which controller an object belongs to (apimachinery, apis/meta/v1/controller_ref.go).</summary>
internal static class OwnerReferences
{
    /// <summary>Null if the object has no controller.</summary>
    public static OwnerReference? ControllerOf(KubernetesObject value) =>
        value.Metadata.OwnerReferences?.Find(static owner => owner.Controller == true);

    public static bool IsControlledBy(KubernetesObject value, KubernetesObject owner) =>
        ControllerOf(value)?.Uid == owner.Metadata.Uid;

    /// <summary>For the objects that a controller makes for the owner.</summary>
    public static OwnerReference ReferenceTo(KubernetesObject owner) => new()
    {
        ApiVersion = owner.Kind.ApiVersion,
        Kind = owner.Kind.Name,
        Name = owner.Metadata.Name,
        Uid = owner.Metadata.Uid,
        Controller = true,
        BlockOwnerDeletion = true,
    };
}
