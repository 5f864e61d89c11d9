using System.Text;

namespace Keelson.ApiServer.Storage;

/// <summary>
/// Keys of objects in the store. They equal kube-apiserver's, so that either server can take over from the other.
/// </summary>
internal static class ObjectKeys
{
    private const string Root = "/registry/";

    /// <summary>The key of one object.</summary>
    public static byte[] Of(KindDescription kind, string ns, string name) =>
        Encoding.UTF8.GetBytes(Prefix(kind, ns) + name);

    /// <summary>The common prefix of a kind's objects; in one namespace, or in all if the namespace is empty.</summary>
    public static byte[] All(KindDescription kind, string ns) => Encoding.UTF8.GetBytes(Prefix(kind, ns));

    /// <summary>The prefix of a kind's keys as text, for all namespaces.</summary>
    public static string PrefixOf(KindDescription kind) => Prefix(kind, "");

    /// <summary>The prefix of a kind's keys as text; for all namespaces if the namespace is empty.</summary>
    public static string PrefixOf(KindDescription kind, string ns) => Prefix(kind, ns);

    /// <summary>The object's name, the last part of its key.</summary>
    public static string NameIn(ReadOnlySpan<byte> key) =>
        Encoding.UTF8.GetString(key[(key.LastIndexOf((byte)'/') + 1)..]);

    /// <summary>What follows "/registry/" in every key of a kind: "services/specs" for a service.</summary>
    public static string FolderIn(byte[] key)
    {
        string[] parts = Encoding.UTF8.GetString(key).Replace(Root, "", StringComparison.Ordinal).Split('/');
        bool isDeep = parts[0] == "services" || parts[0].Contains('.', StringComparison.Ordinal);
        return string.Join('/', parts.Take(isDeep ? 2 : 1));
    }

    private static string Prefix(KindDescription kind, string ns) =>
        ns.Length == 0 || !kind.IsNamespaced ? $"{Root}{Folder(kind)}/" : $"{Root}{Folder(kind)}/{ns}/";

    /// <summary>
    /// Usually the plural. Some kinds keep the name that they had in early versions (kubernetes, pkg/kubeapiserver:
    /// SpecialDefaultResourcePrefixes), and custom kinds and those of extension servers lie below their group.
    /// </summary>
    private static string Folder(KindDescription kind) => (kind.Group, kind.Plural) switch
    {
        _ when kind.Custom is not null => $"{kind.Group}/{kind.Plural}",
        ("", "nodes") => "minions",
        ("", "replicationcontrollers") => "controllers",
        ("", "services") => "services/specs",
        ("", "endpoints") => "services/endpoints",
        ("networking.k8s.io", "ingresses") => "ingress",
        ("apiextensions.k8s.io" or "apiregistration.k8s.io", _) => $"{kind.Group}/{kind.Plural}",
        _ => kind.Plural,
    };
}
