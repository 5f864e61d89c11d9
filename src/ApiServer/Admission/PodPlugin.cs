using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission;

/// <summary>Completes new pods before their rules are checked.</summary>
internal abstract class PodPlugin : IAdmissionPlugin
{
    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        request.Value is not Pod pod || request.IsDelete || request.Write.Subresource.Length > 0 ? default
            : request.Before is Pod before ? new ValueTask<StatusError?>(Update(pod, before))
            : CreateAsync(pod, request);

    protected static bool IsMirror(Pod pod) =>
        pod.Metadata.Annotations?.ContainsKey(WellKnown.MirrorAnnotation) == true;

    protected static StatusError Refuse(Pod pod, string why) => StatusErrors.NotAdmitted(pod.Kind, pod, why);

    protected abstract ValueTask<StatusError?> CreateAsync(Pod pod, AdmissionRequest request);

    /// <summary>Restores what the client left out, for example.</summary>
    protected virtual StatusError? Update(Pod pod, Pod before) => null;
}
