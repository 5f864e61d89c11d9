using Keelson.ApiServer.Requests;
using Keelson.Objects.SchedulingV1;

namespace Keelson.ApiServer.Admission.Plugins;

/// <summary>The system's priority classes cannot be deleted. Validation lets only them have such names.</summary>
internal sealed class SystemPriorityClasses : IAdmissionPlugin
{
    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsDelete: true, Value: PriorityClass { Metadata.Name: var name } }
        && name.StartsWith("system-", StringComparison.Ordinal)
            ? new(request.Forbid("this is a system priority class and cannot be deleted"))
            : default;
}
