namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>"secrets", "deployments.apps"; or "*." for the core group, "*.apps" for another, "*.*" for all.</summary>
internal readonly record struct ResourceName(string Plural, string Group)
{
    private const string Any = "*";

    /// <summary>The names that stand for this resource, the narrowest first.</summary>
    public ResourceName[] Patterns => [this, .. Wildcards];

    public ResourceName[] Wildcards => [new(Any, Group), new(Any, Any)];

    public static ResourceName Parse(string text) =>
        text.Split('.', 2) is [var plural, var group] ? new(plural, group) : new(text, "");

    /// <summary>Null if the text may stand in a configuration.</summary>
    public static string? FindError(string? text) => text is null ? "expected the name of a resource"
        : text.Any(char.IsUpper) ? "resource name should not contain capital letters"
        : text is Any ? "use '*.' to encrypt all the resources from core API group or *.* to encrypt all resources"
        : text is "apiserveripinfo" or "serviceipallocations" or "servicenodeportallocations"
            ? "resources which do not have REST API/s cannot be encrypted"
        : Parse(text) switch
        {
            (_, "events.k8s.io") => "'*.events.k8s.io' objects are stored using the 'events' API group in etcd. "
                + "Use 'events' instead in the config file",
            (_, "extensions") => "'extensions' group has been removed and cannot be used for encryption",
            (not Any, Any) => "encrypting the same resource across groups is not supported",
            _ => null,
        };

    public override string ToString() => Group.Length == 0 && Plural != Any ? Plural : $"{Plural}.{Group}";
}
