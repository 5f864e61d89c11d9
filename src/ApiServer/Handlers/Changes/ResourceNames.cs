using Keelson.ApiServer.ChangeLog;
using Keelson.ApiServer.Registry.Resources;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>Finds a kind by any of the names that kubectl takes: "deploy", "Deployment", "deployments.apps".</summary>
internal static class ResourceNames
{
    /// <summary>As in discovery, built-in kinds come before custom ones, and the core group first.</summary>
    public static ServedKind? Find(ServedKinds kinds, string text)
    {
        string[] parts = text.ToLowerInvariant().Split('.', 2);
        return kinds.All
            .Where(
                kind => IsNamed(kind.Description, parts[0]) && (parts.Length == 1 || IsIn(kind.Description, parts[1])))
            .OrderBy(static kind => kind.Description.Custom is not null)
            .ThenBy(static kind => kind.Description.Group, StringComparer.Ordinal)
            .ThenBy(static kind => kind.ViewOf("") is not null)
            .ThenBy(static kind => kind.Description.Version != kind.Description.Custom?.StorageVersion)
            .FirstOrDefault();
    }

    /// <param name="resource">As in <see cref="ChangedObject"/>.</param>
    public static ServedKind? FindExactly(ServedKinds kinds, string resource) =>
        Find(kinds, resource) is { } kind && ChangedObject.ResourceOf(kind.Description) == resource ? kind : null;

    private static bool IsNamed(KindDescription kind, string name) =>
        kind.Plural == name || kind.Singular == name || kind.ShortNames.Contains(name)
        || kind.Name.Equals(name, StringComparison.OrdinalIgnoreCase);

    private static bool IsIn(KindDescription kind, string group) =>
        group == kind.Group || group == $"{kind.Version}.{kind.Group}";
}
