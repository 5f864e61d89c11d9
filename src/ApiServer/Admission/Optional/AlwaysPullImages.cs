using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>
/// A pod must pull its images, so that it cannot use those that others' credentials brought to the node (kubernetes,
/// plugin/pkg/admission/alwayspullimages).
/// </summary>
internal sealed class AlwaysPullImages : IAdmissionPlugin
{
    private const string Always = "Always";

    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request)
    {
        PodSpec? spec = FindWithNewImages(request);
        spec?.InitContainers?.ForEach(static container => container.ImagePullPolicy = Always);
        spec?.Containers?.ForEach(static container => container.ImagePullPolicy = Always);
        spec?.EphemeralContainers?.ForEach(static container => container.ImagePullPolicy = Always);
        spec?.Volumes?.ForEach(static volume => volume.Image?.PullPolicy = Always);
        return default;
    }

    /// <summary>A webhook may have changed the policy again.</summary>
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) => FindWithNewImages(request) is { } spec
        ? new(PodParts.Select(spec, static one => one.ImagePullPolicy, static one => one.ImagePullPolicy)
            .Select(static policy => (Path: $"{policy.Path}.imagePullPolicy", policy.Value))
            .Concat((spec.Volumes ?? []).Select(static (volume, index) =>
                (Path: $"volumes[{index}].image.pullPolicy", Value: volume.Image?.PullPolicy ?? Always)))
            .Where(static policy => policy.Value != Always)
            .Select(policy => request.Forbid($"spec.{policy.Path}: Unsupported value: "
                + $"\"{policy.Value}\": supported values: \"{Always}\""))
            .FirstOrDefault())
        : default;

    private static PodSpec? FindWithNewImages(AdmissionRequest request) =>
        request is { IsDelete: false, Write.Subresource: "", Value: Pod pod }
        && (request.Before is not Pod before || PodParts.ImagesOf(pod).Except(PodParts.ImagesOf(before)).Any())
            ? pod.Spec
            : null;
}
