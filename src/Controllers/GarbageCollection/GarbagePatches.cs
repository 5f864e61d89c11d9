using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.Json;
using Keelson.Objects.MetaV1;

namespace Keelson.Controllers.GarbageCollection;

/// <summary>
/// Patches that shorten lists in the metadata of an object. Custom resources only know merge patches, which replace
/// whole lists; the version makes sure that nobody else's entry is lost.
/// </summary>
internal static class GarbagePatches
{
    /// <summary>Removes some of the object's owner references.</summary>
    public static Write.Patch Disown(KubernetesObject item, IReadOnlyCollection<string> owners) =>
        SetOwners(item, (item.Metadata.OwnerReferences ?? []).Where(owner => !owners.Contains(owner.Uid)));

    /// <summary>Clears blockOwnerDeletion, so that its owners no longer wait for it.</summary>
    public static Write.Patch Unblock(KubernetesObject item) =>
        SetOwners(item, (item.Metadata.OwnerReferences ?? []).Select(static owner =>
        {
            OwnerReference copy = owner.Clone();
            copy.BlockOwnerDeletion = false;
            return copy;
        }));

    public static Write.Patch RemoveFinalizer(KubernetesObject item, string name) => Of(item, json =>
    {
        json.Property("finalizers");
        json.BeginArray();
        foreach (string finalizer in item.Metadata.Finalizers ?? [])
        {
            if (finalizer != name)
            {
                json.Separate();
                json.Text(finalizer);
            }
        }

        json.EndArray();
    });

    private static Write.Patch SetOwners(KubernetesObject item, IEnumerable<OwnerReference> owners) => Of(item, json =>
    {
        json.Property("ownerReferences");
        json.BeginArray();
        foreach (OwnerReference owner in owners)
        {
            json.Separate();
            Write(json, owner);
        }

        json.EndArray();
    });

    private static Write.Patch Of(KubernetesObject item, Action<JsonWriter> writeList)
    {
        var buffer = new PooledBuffer();
        var json = new JsonWriter(buffer);
        json.BeginObject();
        json.Property("metadata");
        json.BeginObject();
        Write(json, "uid", item.Metadata.Uid);
        Write(json, "resourceVersion", item.Metadata.ResourceVersion);
        writeList(json);
        json.EndObject();
        json.EndObject();
        string text = System.Text.Encoding.UTF8.GetString(buffer.Written);
        buffer.Release();
        return new Write.Patch(item, text) { Type = PatchType.Merge };
    }

    private static void Write(JsonWriter json, OwnerReference owner)
    {
        json.BeginObject();
        Write(json, "apiVersion", owner.ApiVersion);
        Write(json, "kind", owner.Kind);
        Write(json, "name", owner.Name);
        Write(json, "uid", owner.Uid);
        Write(json, "controller", owner.Controller);
        Write(json, "blockOwnerDeletion", owner.BlockOwnerDeletion);
        json.EndObject();
    }

    private static void Write(JsonWriter json, string name, string value)
    {
        json.Property(name);
        json.Text(value);
    }

    private static void Write(JsonWriter json, string name, bool? value)
    {
        if (value is { } flag)
        {
            json.Property(name);
            json.Bool(flag);
        }
    }
}
