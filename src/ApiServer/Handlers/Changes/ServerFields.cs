using System.Text.Json.Nodes;
using Keelson.ApiServer.ChangeLog;

namespace Keelson.ApiServer.Handlers.Changes;

/// <summary>
/// Makes a past object ready to be applied, by removing what the cluster gave to that one incarnation.
/// </summary>
internal static class ServerFields
{
    public const string BoundByController = "pv.kubernetes.io/bound-by-controller";

    /// <summary>
    /// An owner that is gone would have the new object collected at once, and a finalizer whose controller is gone
    /// would keep it for ever.
    /// </summary>
    private static readonly string[] OfMetadata =
        ["uid", "deletionTimestamp", "deletionGracePeriodSeconds", "ownerReferences", "finalizers"];

    private static readonly string[] JobLabels =
        ["controller-uid", "batch.kubernetes.io/controller-uid", "job-name", "batch.kubernetes.io/job-name"];

    private static readonly string[] ClaimAnnotations =
    [
        "pv.kubernetes.io/bind-completed", BoundByController, "volume.kubernetes.io/storage-provisioner",
        "volume.beta.kubernetes.io/storage-provisioner", NodeDirectories.RecoveryAnnotation,
    ];

    /// <summary>Returns a warning that names what people may have written of it; null if there is nothing.</summary>
    public static string? Remove(JsonObject value, ChangedObject changed, PastState state)
    {
        (JsonNode? metadata, JsonNode? spec) = (value["metadata"], value["spec"]);
        JsonArray owners = metadata?["ownerReferences"] as JsonArray ?? [];
        bool hasController = owners.Any(static owner => owner?["controller"]?.ToString() == "true");
        List<string> lost =
        [
            .. owners.Select(static owner => $"the owner {owner?["kind"]}/{owner?["name"]}"),
            .. (metadata?["finalizers"] as JsonArray ?? []).Select(static name => $"{name}")
                .Where(static name => !IsOfKubernetes(name)).Select(static name => $"the finalizer {name}"),
        ];
        void RemoveAssigned(JsonNode? parent, params string[] names)
        {
            bool? isWritten = AssignedField.IsWritten(state.Json.Span);
            if (isWritten is null && parent?[names[0]] is { } field)
            {
                lost.Add($"{names[0]} {field} (the history does not know who set it)");
            }

            Remove(isWritten == true ? null : parent, names);
        }

        switch (changed.Resource)
        {
            case "services" when (spec?["clusterIP"]?.ToString() != "None"):
                RemoveAssigned(spec, "clusterIP", "clusterIPs");
                break;
            case "pods":
                RemoveAssigned(spec, "nodeName");
                lost.AddRange((spec?["ephemeralContainers"] as JsonArray ?? [])
                    .Select(static container => $"the ephemeral container {container?["name"]}"));
                Remove(spec, "ephemeralContainers");
                break;
            case "jobs.batch" when (spec?["manualSelector"]?.ToString() != "true"):
                Remove(spec, "selector");
                Remove(spec?["template"]?["metadata"]?["labels"], JobLabels);
                Remove(metadata?["labels"], JobLabels);
                break;
            case ChangedObject.Claims:
                Remove(metadata?["annotations"]?[BoundByController] is null ? null : spec, "volumeName");
                RemoveAssigned(metadata?["annotations"], AssignedField.SelectedNode);
                RemoveBinding(value, changed);
                break;
            case "persistentvolumes":
                Remove(spec?["claimRef"], "uid", "resourceVersion");
                break;
        }

        Remove(metadata, OfMetadata);
        // What has a controlling owner was written by that owner's controller.
        return lost.Count == 0 || hasController
            ? null
            : $"{changed.Resource}/{changed.Name} is printed without {string.Join(", ", lost)}";
    }

    /// <summary>An administrator's claim gets the data that it names, unless it declines.</summary>
    private static void RemoveBinding(JsonObject claim, ChangedObject changed)
    {
        bool isUnproven = PastClaim.Of(changed, claim, PastClaim.VolumeOf(claim)).IsUnproven;
        Remove(claim["metadata"]?["annotations"], ClaimAnnotations);
        if (isUnproven && claim["metadata"] is JsonObject metadata)
        {
            (metadata["annotations"] ??= new JsonObject())[NodeDirectories.RecoveryAnnotation] = "false";
        }
    }

    /// <summary>The cluster adds these finalizers again where they are needed.</summary>
    private static bool IsOfKubernetes(string finalizer) => finalizer is "orphan" or "foregroundDeletion"
        || finalizer.Split('/')[0] is "kubernetes.io" or "batch.kubernetes.io" or "service.kubernetes.io"
            or "customresourcecleanup.apiextensions.k8s.io";

    private static void Remove(JsonNode? parent, params string[] names) =>
        Array.ForEach(names, name => (parent as JsonObject)?.Remove(name));
}
