using Keelson.ApiServer.Registry.Resources;
using Keelson.Objects.AutoscalingV1;
using Keelson.Objects.Json;
using Keelson.Objects.ManagedFields;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.Registry.ManagedFields;

/// <summary>
/// The managers of an object's replicas own those of its Scale, and the reverse (apimachinery,
/// util/managedfields/scalehandler.go).
/// </summary>
internal static class ScaleManagedFields
{
    private static readonly FieldSet Replicas = FieldSet.OfPaths("spec.replicas");
    private static readonly string ScaleVersion = Scale.Definition.ApiVersion;

    /// <summary>The managedFields of an object's Scale.</summary>
    public static List<ManagedFieldsEntry>? ToScale(KubernetesObject before, StorageCodec codec)
    {
        var shown = new ManagerList();
        foreach ((ManagerEntry manager, _) in OfReplicas(before, codec, out _))
        {
            shown.Put(new ManagerEntry(In(ScaleVersion, manager.Name), ScaleVersion)
            {
                Fields = Replicas,
                Time = manager.Time,
            });
        }

        return shown.ToEntries();
    }

    /// <summary>The managedFields of an object after a write of its Scale.</summary>
    public static List<ManagedFieldsEntry>? FromScale(
        KubernetesObject scale, KubernetesObject before, StorageCodec codec)
    {
        ManagerList ofScale = ManagerList.Read(scale.Metadata.ManagedFields);
        HashSet<ManagerId> after =
        [
            .. ofScale.All.Where(static manager => !Replicas.Intersect(manager.Fields).IsEmpty)
                .Select(static manager => manager.Name),
        ];
        HashSet<ManagerId> known = [];
        List<(ManagerEntry Manager, FieldSet Path)> earlier = OfReplicas(before, codec, out ManagerList managers);
        foreach ((ManagerEntry manager, FieldSet path) in earlier)
        {
            known.Add(In(ScaleVersion, manager.Name));
            // As upstream, an applier keeps the replicas as long as it owns anything of the Scale.
            bool isKept = manager.Name.Applies
                ? ofScale.Find(manager.Name) is not null
                : after.Contains(In(ScaleVersion, manager.Name));
            if (!isKept)
            {
                manager.Fields = manager.Fields.Except(path);
            }
        }

        string version = before.Kind.ApiVersion;
        foreach (ManagerId name in after.Except(known).Select(name => In(version, name)))
        {
            managers.Put(new ManagerEntry(name, version) { Fields = PathOf(before.Kind) });
        }

        return managers.ToEntries();
    }

    private static ManagerId In(string version, ManagerId name) =>
        name.Applies ? name : name with { UpdatedVersion = version };

    private static FieldSet PathOf(KindDescription? kind) => kind switch
    {
        { Custom: null } => Replicas,
        { Custom.Scale: { } scale } => FieldSet.OfPaths(scale.SpecReplicasPath),
        _ => FieldSet.Empty,
    };

    private static List<(ManagerEntry Manager, FieldSet Path)> OfReplicas(
        KubernetesObject before, StorageCodec codec, out ManagerList all)
    {
        try
        {
            all = ManagerList.Read(before.Metadata.ManagedFields);
            return
            [
                .. all.All.Select(manager => (Manager: manager, Path: PathOf(codec.FindVersion(manager.ApiVersion))))
                    .Where(static entry => !entry.Path.Intersect(entry.Manager.Fields).IsEmpty),
            ];
        }
        catch (ObjectFormatException)
        {
            all = new ManagerList();
            return [];
        }
    }
}
