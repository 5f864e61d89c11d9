using System.Text.Json.Nodes;
using Keelson.Controllers.Ownership;
using Keelson.Controllers.Plans;
using Keelson.Controllers.Pods;
using Keelson.Objects.CoreV1;
using Keelson.Objects.ResourceV1;
using ResourceClaim = Keelson.Objects.ResourceV1.ResourceClaim;

namespace Keelson.Controllers.ResourceClaims;

/// <summary>
/// Makes a pod's claims from their templates, and then names them in its status (kubernetes,
/// pkg/controller/resourceclaim: syncPod). They belong to the pod, so the garbage collector deletes them with it.
/// </summary>
internal static class ClaimTemplatePlan
{
    /// <summary>Leaves room for the random end of a generated name.</summary>
    private const int PrefixLengthMax = 57;

    /// <param name="owned">The claims that the pod controls.</param>
    /// <param name="find">A template in its namespace, by name.</param>
    public static Plan Of(Pod pod, IReadOnlyList<ResourceClaim> owned, Func<string, ResourceClaimTemplate?> find)
    {
        (List<Write> writes, List<PlannedEvent> events, JsonArray statuses) = ([], [], []);
        foreach (PodResourceClaim entry in PodStates.IsActive(pod) ? pod.Spec.ResourceClaims ?? [] : [])
        {
            string? named = DeviceClaims.FindName(pod, entry);
            bool isLost = named is not null && pod.Spec.NodeName.Length == 0 && owned.All(
                claim => claim.Metadata.Name != named);
            if (entry.ResourceClaimTemplateName is not { } name || !(isLost || DeviceClaims.IsAwaited(pod, entry)))
            {
                continue;
            }

            PlannedEvent Fail(string why) =>
                PlannedEvent.Warning(pod, "FailedResourceClaimCreation", $"PodResourceClaim {entry.Name}: {why}");
            if (owned.FirstOrDefault(claim => IsFor(entry, claim)) is { } made)
            {
                statuses.Add(
                    (JsonNode)new JsonObject { ["name"] = entry.Name, ["resourceClaimName"] = made.Metadata.Name });
            }
            else if (find(name) is { } template)
            {
                writes.AddRange(
                    named is null ? [] : [new Write.ConfirmAbsence(Named(pod, named)) { Group = entry.Name }]);
                writes.Add(new Write.Create(From(template, pod, entry))
                {
                    Group = entry.Name,
                    Refused = Fail($"create ResourceClaim: {PlannedEvent.Detail}"),
                });
            }
            else
            {
                events.Add(Fail(
                    $"resource claim template \"{name}\": resourceclaimtemplate.resource.k8s.io \"{name}\" not found"));
            }
        }

        return new Plan { Writes = statuses.Count == 0 ? writes : [Report(pod, statuses), .. writes], Events = events };
    }

    private static bool IsFor(PodResourceClaim entry, ResourceClaim claim) => claim.Metadata.DeletionTimestamp is null
        && claim.Metadata.Annotations?.GetValueOrDefault(DeviceClaims.PodClaimAnnotation) == entry.Name;

    private static ResourceClaim Named(Pod pod, string name) =>
        new() { Metadata = { Namespace = pod.Metadata.Namespace, Name = name } };

    private static Write.Patch Report(Pod pod, JsonArray statuses) => new(
        pod, $$"""{"metadata":{"uid":"{{pod.Metadata.Uid}}"},"status":{"resourceClaimStatuses":{{statuses}} } }""")
    {
        Subresource = "status",
    };

    private static ResourceClaim From(ResourceClaimTemplate template, Pod pod, PodResourceClaim entry) =>
        new ResourceClaim
        {
            Metadata =
        {
            Namespace = pod.Metadata.Namespace,
            GenerateName = PrefixOf(pod.Metadata.Name, entry.Name),
            Labels = template.Spec.Metadata.Labels,
            Annotations =
                new(template.Spec.Metadata.Annotations ?? []) { [DeviceClaims.PodClaimAnnotation] = entry.Name },
            OwnerReferences = [OwnerReferences.ReferenceTo(pod)],
        },
            Spec = template.Spec.Spec,
        }.Clone();

    /// <summary>Both names are shortened, so that each can still be recognized.</summary>
    private static string PrefixOf(string pod, string entry)
    {
        int length = pod.Length + entry.Length + 2;
        string Fit(string name) =>
            length <= PrefixLengthMax ? name : name[..Math.Max(1, name.Length * PrefixLengthMax / length)].TrimEnd('.');
        return $"{Fit(pod)}-{Fit(entry)}{(length <= PrefixLengthMax ? "-" : "")}";
    }
}
