using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Dashboard.Rows;

/// <summary>The rows that tell whether a Service leads anywhere.</summary>
internal static class ServiceRows
{
    /// <summary>Only a Service that should have endpoints of its selector gets that selector.</summary>
    public static ObjectRow Of(Service service) => service switch
    {
        { Metadata.DeletionTimestamp: not null } => ObjectRow.Of(service, new(Health.Idle, "Terminating")),
        { Spec.Type: "ExternalName" } => ObjectRow.Of(service, new(Health.Idle, "ExternalName")),
        { Spec.Selector: { Count: > 0 } selector } =>
            ObjectRow.Of(service, new(Health.Good, "Available")) with
            {
                Service = new ServiceDetails(selector, service.Spec.Ports is { Count: > 0 }),
            },
        _ => ObjectRow.Of(service, new(Health.Idle, "No selector")),
    };

    /// <summary>An endpoint whose readiness is unknown counts as ready (discovery/v1: EndpointConditions).</summary>
    public static ObjectRow Of(EndpointSlice slice) => ObjectRow.Of(slice, new(Health.Idle, "")) with
    {
        Owner = slice.Metadata.Labels?.GetValueOrDefault(WellKnown.ServiceNameLabel) is { } service
            ? ObjectRow.IdOf("Service", slice.Metadata.Namespace, service)
            : null,
        Slice = new SliceDetails(
            slice.Endpoints?.Exists(static endpoint => endpoint.Conditions.Ready != false) == true,
            slice.Ports is { Count: > 0 }),
    };
}
