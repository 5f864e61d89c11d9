using Keelson.ApiServer.Admission.Matching;
using Keelson.Objects.AdmissionregistrationV1;

namespace Keelson.ApiServer.Admission.Policies;

/// <summary>A policy and the bindings that put it to use, in the order of their names.</summary>
/// <param name="Policy">The stored policy.</param>
/// <param name="Compiled">Made by the first request that needs it, so that the watch cache does not wait.</param>
/// <param name="Bindings">The policy's bindings; never empty.</param>
internal sealed record BoundPolicy(
    ValidatingAdmissionPolicy Policy,
    Lazy<AdmissionPolicy> Compiled,
    (ValidatingAdmissionPolicyBinding Binding, RequestFilter Filter)[] Bindings)
{
    public RequestFilter Filter { get; } = RequestFilter.Of(Policy.Spec.MatchConstraints);
}
