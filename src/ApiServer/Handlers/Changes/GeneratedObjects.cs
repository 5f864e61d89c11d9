using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Recognizes the objects that controllers made and will make again. In doubt an object counts as people's: one too
/// many is harmless, and one too few is lost.
/// </summary>
internal static class GeneratedObjects
{
    /// <summary>An object's creation may have expired, so its content has to tell where it can.</summary>
    public static bool IsEvident(ChangedObject changed, JsonObject value)
    {
        JsonNode? metadata = value["metadata"];
        if (metadata?["ownerReferences"] is JsonArray owners
            && owners.Any(static owner => owner?["controller"]?.ToString() == "true"))
        {
            return true;
        }

        return changed switch
        {
            { Resource: "configmaps", Name: "kube-root-ca.crt" } => true,
            { Resource: "services" or "endpoints" or "endpointslices.discovery.k8s.io" } =>
                (changed.Namespace == "default" && changed.Name == "kubernetes")
                || ChangeRules.IsMadeForService(label => metadata?["labels"]?[label]?.ToString()),
            { Resource: "serviceaccounts", Name: "default" } =>
                value.All(static member => member.Key is "kind" or "apiVersion" or "metadata")
                && (metadata?["labels"] ?? metadata?["annotations"]) is null,
            _ => false,
        };
    }

    /// <param name="changes">An object's, the newest first.</param>
    public static bool HasOnlyComponents(IEnumerable<StoredChange> changes) =>
        changes.TakeWhile(IsByComponent).Any(static change => change.Record.Action == ChangeAction.Created);

    /// <summary>Not every service account of kube-system is a controller: people's tools run there too.</summary>
    public static bool IsByComponent(StoredChange change) =>
        change.Record is { Source: ChangeSource.Controllers, Manager: var manager }
        && (manager.Length == 0 || FieldAuthors.IsComponent(manager));
}
