using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;
using Keelson.Objects.Owners;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// The owners of an object's replicas own those of its Scale, and the reverse (apimachinery,
/// util/managedfields/scalehandler.go).
/// </summary>
internal static class ScaleOwners
{
    private static readonly FieldSet Replicas = FieldSet.OfPaths("spec.replicas");
    private static readonly string ScaleVersion = Scale.Definition.ApiVersion;

    /// <summary>The managedFields of an object's Scale.</summary>
    public static List<ManagedFieldsEntry>? ToScale(KubernetesObject before, StoredForm form)
    {
        var shown = new OwnerList();
        foreach ((Owner owner, _) in OfReplicas(before, form, out _))
        {
            shown.Put(new Owner(In(ScaleVersion, owner.Name), ScaleVersion) { Fields = Replicas, Time = owner.Time });
        }

        return shown.ToEntries();
    }

    /// <summary>The managedFields of an object after a write of its Scale.</summary>
    public static List<ManagedFieldsEntry>? FromScale(KubernetesObject scale, KubernetesObject before, StoredForm form)
    {
        HashSet<OwnerName> after =
        [
            .. OwnerList.Read(scale.Metadata.ManagedFields).All
                .Where(static owner => !Replicas.Intersect(owner.Fields).IsEmpty).Select(static owner => owner.Name),
        ];
        HashSet<OwnerName> known = [];
        List<(Owner Owner, FieldSet Path)> earlier = OfReplicas(before, form, out OwnerList owners);
        foreach ((Owner owner, FieldSet path) in earlier)
        {
            known.Add(In(ScaleVersion, owner.Name));
            owner.Fields = after.Contains(In(ScaleVersion, owner.Name)) ? owner.Fields : owner.Fields.Except(path);
        }

        string version = before.Kind.ApiVersion;
        foreach (OwnerName name in after.Except(known).Select(name => In(version, name)))
        {
            owners.Put(new Owner(name, version) { Fields = PathOf(before.Kind) });
        }

        return owners.ToEntries();
    }

    private static OwnerName In(string version, OwnerName name) =>
        name.Applies ? name : name with { UpdatedVersion = version };

    private static FieldSet PathOf(KindDescription? kind) => kind switch
    {
        { Custom: null } => Replicas,
        { Custom.Scale: { } scale } => FieldSet.OfPaths(scale.SpecReplicasPath),
        _ => FieldSet.Empty,
    };

    private static List<(Owner Owner, FieldSet Path)> OfReplicas(
        KubernetesObject before, StoredForm form, out OwnerList all)
    {
        try
        {
            all = OwnerList.Read(before.Metadata.ManagedFields);
            return
            [
                .. all.All.Select(owner => (Owner: owner, Path: PathOf(form.FindVersion(owner.ApiVersion))))
                    .Where(static one => !one.Path.Intersect(one.Owner.Fields).IsEmpty),
            ];
        }
        catch (ObjectFormatException)
        {
            all = new OwnerList();
            return [];
        }
    }
}
