namespace Keelson.ApiServer.ChangeLog;

/// <summary>Names an object, whatever its version, and whether or not it exists.</summary>
/// <param name="Resource">The plural and the group: "deployments.apps", or "pods".</param>
/// <param name="Namespace">Empty for a cluster-scoped object.</param>
internal sealed record ChangedObject(string Resource, string Namespace, string Name)
{
    public const string Namespaces = "namespaces";
    public const string Secrets = "secrets";
    public const string Claims = "persistentvolumeclaims";
    public const string StatefulSets = "statefulsets.apps";

    public string Plural => Resource.Split('.', 2)[0];

    public string Group => Resource.Split('.', 2) is [_, var group] ? group : "";

    /// <summary>As for authorization, a Namespace counts as being in itself.</summary>
    public string Scope => Resource == Namespaces ? Name : Namespace;

    public static string ResourceOf(KindDescription kind) =>
        kind.Group.Length == 0 ? kind.Plural : $"{kind.Plural}.{kind.Group}";

    public override string ToString() => $"{Resource}/{Namespace}/{Name}";
}
