using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Admission.Optional;

/// <summary>A pod may keep others off its node, but no more (kubernetes, plugin/pkg/admission/antiaffinity).</summary>
internal sealed class AntiAffinityTopology : IAdmissionPlugin
{
    private const string Hostname = WellKnown.HostnameLabel;

    public ValueTask<StatusError?> ValidateAsync(AdmissionRequest request) =>
        request is { IsDelete: false, Write.Subresource: "", Value: Pod { Spec.Affinity.PodAntiAffinity: { } rules } }
        && rules.RequiredDuringSchedulingIgnoredDuringExecution?.Find(static term => term.TopologyKey != Hostname)
            is { } wide
            ? new(request.Forbid("affinity.PodAntiAffinity.RequiredDuringScheduling has TopologyKey "
                + $"{wide.TopologyKey} but only key {Hostname} is allowed"))
            : default;
}
