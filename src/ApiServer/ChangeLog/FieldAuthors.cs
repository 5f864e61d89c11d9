using System.Text.Json;
using Keelson.Objects.CoreV1;
using Keelson.Objects.MetaV1;

namespace Keelson.ApiServer.ChangeLog;

/// <summary>Tells from an object's metadata what people wrote, and what the cluster's components did.</summary>
internal static class FieldAuthors
{
    public static bool IsComponent(string manager) =>
        manager is "kube-apiserver" or "kube-controller-manager" or "kube-scheduler" or "kubelet";

    public static bool HasOnlyComponents(KubernetesObject value) =>
        value.Metadata.ManagedFields is { Count: > 0 } managers
        && managers.TrueForAll(static entry => IsComponent(entry.Manager));

    public static bool HasController(KubernetesObject value) =>
        value.Metadata.OwnerReferences?.Exists(static owner => owner.Controller == true) == true;

    /// <summary>
    /// In doubt it is. What belongs to a pod or a node comes and goes with the cluster's own work. A StatefulSet's
    /// claims count, because they lead to people's data.
    /// </summary>
    public static bool IsMadeByPeople(KubernetesObject value)
    {
        if (value.Metadata.OwnerReferences?.Exists(static owner => owner.Kind is "Pod" or "Node") == true)
        {
            return false;
        }

        if (value is PersistentVolumeClaim)
        {
            return true;
        }

        return HasController(value)
            ? IsWrittenByPeople(value, "metadata", "ownerReferences")
            : !HasOnlyComponents(value);
    }

    /// <summary>Another scheduler is no person either: it writes through a subresource.</summary>
    public static bool IsWrittenByPeople(KubernetesObject value, params string[] path) =>
        value.Metadata.ManagedFields?.Exists(
            entry => entry.Subresource.Length == 0 && !IsComponent(entry.Manager) && Owns(entry, path)) == true;

    private static bool Owns(ManagedFieldsEntry entry, string[] path)
    {
        if (entry.FieldsV1 is not { } text)
        {
            return false;
        }

        try
        {
            using var document = JsonDocument.Parse(text.Utf8);
            JsonElement fields = document.RootElement;
            foreach (string name in path)
            {
                if (fields.ValueKind != JsonValueKind.Object || !fields.TryGetProperty($"f:{name}", out fields))
                {
                    return false;
                }
            }

            return true;
        }
        catch (JsonException)
        {
            // Earlier releases stored whatever clients sent.
            return false;
        }
    }
}
