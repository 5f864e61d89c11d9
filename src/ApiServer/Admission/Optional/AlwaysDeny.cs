using Keelson.ApiServer.Requests;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>Refuses every write of a client (kubernetes, plugin/pkg/admission/deny).</summary>
internal sealed class AlwaysDeny : IAdmissionPlugin
{
    public ValueTask<StatusError?> MutateAsync(AdmissionRequest request) =>
        ReferenceEquals(request.Write.User, UserInfo.Server)
            ? default
            : new(request.Forbid("admission control is denying all modifications"));
}
