using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Makes a past object ready to be applied, by removing what the cluster gave to that one incarnation.
/// </summary>
internal static class ServerFields
{
    /// <summary>
    /// An owner that is gone would have the new object collected at once, and a finalizer whose controller is gone
    /// would keep it for ever.
    /// </summary>
    private static readonly string[] OfMetadata =
        ["deletionTimestamp", "deletionGracePeriodSeconds", "ownerReferences", "finalizers"];

    private static readonly string[] JobLabels =
        ["controller-uid", "batch.kubernetes.io/controller-uid", "job-name", "batch.kubernetes.io/job-name"];

    private static readonly string[] ClaimAnnotations =
    [
        "pv.kubernetes.io/bind-completed", BoundByController, "volume.kubernetes.io/selected-node",
        "volume.kubernetes.io/storage-provisioner", "volume.beta.kubernetes.io/storage-provisioner",
    ];

    private const string BoundByController = "pv.kubernetes.io/bound-by-controller";

    public static void Remove(JsonObject value, string resource)
    {
        (JsonNode? metadata, JsonNode? spec) = (value["metadata"], value["spec"]);
        Remove(metadata, OfMetadata);
        switch (resource)
        {
            case "services" when (spec?["clusterIP"]?.ToString() != "None"):
                Remove(spec, "clusterIP", "clusterIPs");
                break;
            case "pods":
                Remove(spec, "nodeName", "ephemeralContainers");
                break;
            case "jobs.batch" when (spec?["manualSelector"]?.ToString() != "true"):
                Remove(spec, "selector");
                Remove(spec?["template"]?["metadata"]?["labels"], JobLabels);
                Remove(metadata?["labels"], JobLabels);
                break;
            case "persistentvolumeclaims":
                Remove(metadata?["annotations"]?[BoundByController] is null ? null : spec, "volumeName");
                Remove(metadata?["annotations"], ClaimAnnotations);
                break;
            case "persistentvolumes":
                Remove(spec?["claimRef"], "uid", "resourceVersion");
                break;
        }
    }

    private static void Remove(JsonNode? parent, params string[] names) =>
        Array.ForEach(names, name => (parent as JsonObject)?.Remove(name));
}
