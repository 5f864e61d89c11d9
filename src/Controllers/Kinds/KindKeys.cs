namespace Keelson.Controllers.Kinds;

/// <summary>
/// Keys for controllers that handle objects of many kinds: the resource stands in front of the namespace, as in
/// <c>pods/default</c> or <c>deployments.apps/default</c>.
/// </summary>
internal static class KindKeys
{
    public static ObjectKey Of(KubernetesObject value) =>
        new($"{ResourceOf(value.Kind)}/{value.Metadata.Namespace}", value.Metadata.Name);

    public static string ResourceOf(KindDescription kind) =>
        kind.Group.Length == 0 ? kind.Plural : $"{kind.Plural}.{kind.Group}";

    /// <returns>The resource, and the key among its objects.</returns>
    public static (string Resource, ObjectKey Key) Read(ObjectKey key)
    {
        string[] parts = key.Namespace.Split('/');
        return (parts[0], new ObjectKey(parts[1], key.Name));
    }

    /// <summary>An object that only has an identity.</summary>
    public static KubernetesObject Identity(KindDescription kind, ObjectKey key, string uid)
    {
        var value = (KubernetesObject)ObjectJson.Read(kind, "{}"u8);
        value.Metadata.Namespace = key.Namespace;
        value.Metadata.Name = key.Name;
        value.Metadata.Uid = uid;
        return value;
    }
}
