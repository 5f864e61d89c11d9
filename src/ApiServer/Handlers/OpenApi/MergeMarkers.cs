using Keelson.ApiServer.Handlers.Discovery;
using Keelson.Objects.Json;
using Keelson.Objects.Tables;

namespace Keelson.ApiServer.Handlers.OpenApi;

/// <summary>
/// How patches and server-side apply merge a field (structured-merge-diff, and apimachinery, util/strategicpatch).
/// </summary>
internal static class MergeMarkers
{
    public static void Write(JsonWriter json, TypeTable owner, FieldRow field)
    {
        WriteForAppliers(json, owner, field);
        WriteForPatches(json, field);
    }

    /// <summary>For the few types in which one field says which of the others is set.</summary>
    public static void WriteUnion(JsonWriter json, TypeTable table)
    {
        string? discriminator = table.Name switch
        {
            "AppArmorProfile" or "SeccompProfile" or "LimitResponse" or "PriorityLevelConfigurationSpec" => "type",
            _ => table == Objects.FlowcontrolV1.Subject.Table ? "kind" : null,
        };
        if (discriminator is null)
        {
            return;
        }

        json.Array("x-kubernetes-unions", [discriminator], _ => json.Object(() =>
        {
            json.Text("discriminator", discriminator);
            json.Object("fields-to-discriminateBy", () =>
            {
                foreach (string name in table.Fields.Select(static field => field.Name).Except([discriminator]))
                {
                    json.Text(name, char.ToUpperInvariant(name[0]) + name[1..]);
                }
            });
        }));
    }

    private static void WriteForAppliers(JsonWriter json, TypeTable owner, FieldRow field)
    {
        string kind = field.ListKeys.Count > 0 ? "map" : field.IsSet ? "set" : field.IsAtomic ? "atomic" : "";
        if (kind.Length > 0)
        {
            json.Text(field.Shape == FieldShape.Map ? "x-kubernetes-map-type" : "x-kubernetes-list-type", kind);
        }

        json.Texts("x-kubernetes-list-map-keys", field.ListKeys);
        if (IsGranular(owner, field))
        {
            json.Text("x-kubernetes-map-type", "granular");
        }
    }

    private static void WriteForPatches(JsonWriter json, FieldRow field)
    {
        if (field.PatchKey is { Length: > 0 } key)
        {
            json.Text("x-kubernetes-patch-merge-key", key);
        }

        string strategy = (field.PatchKey is not null, field.RetainsKeys, field.IsReplaced) switch
        {
            (true, true, _) => "merge,retainKeys",
            (true, false, _) => "merge",
            (false, true, _) => "retainKeys",
            (false, false, true) => "replace",
            _ => "",
        };
        if (strategy.Length > 0)
        {
            json.Text("x-kubernetes-patch-strategy", strategy);
        }
    }

    /// <summary>Two fields are merged by their entries although other maps of their type are atomic.</summary>
    private static bool IsGranular(TypeTable owner, FieldRow field) => (owner.Name, field.Name)
        is ("PersistentVolumeSpec", "claimRef") or ("PersistentVolumeClaimStatus", "allocatedResourceStatuses");
}
