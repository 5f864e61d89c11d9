using Keelson.Objects.MetaV1;

namespace Keelson.Operators;

/// <summary>Ties objects to their owners.</summary>
public static class OwnerExtensions
{
    /// <summary>Makes an owner the controller of an object, which is then deleted with it.</summary>
    /// <returns>The same object, changed.</returns>
    /// <exception cref="ArgumentException">
    /// The owner is not stored or is in another namespace, or the object has another controller.
    /// </exception>
    public static T ControlledBy<T>(this T dependent, KubernetesObject owner)
        where T : KubernetesObject
    {
        ObjectMeta names = owner.Metadata;
        List<OwnerReference> others = dependent.Metadata.OwnerReferences?.FindAll(each => each.Uid != names.Uid) ?? [];
        string? fault = names.Uid.Length == 0 ? "it has no uid; use the object that the server returned"
            : owner.Kind.IsNamespaced && names.Namespace != dependent.Metadata.Namespace ? "their namespaces differ"
            : others.Find(static each => each.Controller == true) is { } other ? $"{other.Kind} {other.Name} does"
            : null;
        if (fault is not null)
        {
            throw new ArgumentException(
                $"{ObjectKey.Of(owner)} cannot control {ObjectKey.Of(dependent)}: {fault}", nameof(owner));
        }

        others.Add(new OwnerReference
        {
            ApiVersion = owner.Kind.ApiVersion,
            Kind = owner.Kind.Name,
            Name = names.Name,
            Uid = names.Uid,
            Controller = true,
            BlockOwnerDeletion = true,
        });
        dependent.Metadata.OwnerReferences = others;
        return dependent;
    }
}
