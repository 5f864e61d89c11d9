using Keelson.Client;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Machines.Checks;

internal static class ServiceBackends
{
    /// <summary>Whether one of the Service's endpoints is ready.</summary>
    public static async Task<bool> HasBackendAsync(this ApiClient client, Service service, CancellationToken end)
    {
        ObjectList<EndpointSlice> slices = await client.ListAsync<EndpointSlice>(
            service.Metadata.Namespace,
            new() { LabelSelector = $"{WellKnown.ServiceNameLabel}={service.Metadata.Name}" },
            end);
        return slices.Items.SelectMany(static slice => slice.Endpoints ?? [])
            .Any(static endpoint => endpoint.Conditions.Ready != false);
    }
}
