using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.ApiregistrationV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.DiscoveryV1;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Transport.Webhooks;

/// <summary>Reads a service and its slices.</summary>
internal sealed class ServiceLookup(ObjectStorage storage)
{
    private static readonly StorageCodec Slices = new(EndpointSlice.Definition);

    /// <summary>Null if the store does not respond, or has an object that cannot be read.</summary>
    public async Task<ResolvedService?> FindAsync(ServiceReference wanted, CancellationToken cancellation)
    {
        try
        {
            ApiResult<KubernetesObject> service = await new ObjectReader(storage)
                .ReadAsync(Service.Definition, wanted.Namespace, wanted.Name, cancellation);
            return service.Error?.Reason == "NotFound" ? ResolvedService.Of(wanted, null, [])
                : service.IsOK && await ReadSlicesAsync(wanted, cancellation) is { } slices
                    ? ResolvedService.Of(wanted, (Service)service.Value, slices)
                : null;
        }
        catch (ObjectFormatException)
        {
            return null;
        }
    }

    private async Task<List<EndpointSlice>?> ReadSlicesAsync(ServiceReference wanted, CancellationToken cancellation)
    {
        List<EndpointSlice> slices = [];
        var pages = new ObjectPages(storage, ObjectKeys.PrefixOf(EndpointSlice.Definition, wanted.Namespace))
        {
            Cancellation = cancellation,
        };
        StatusError? error =
            await pages.VisitAsync(page => slices.AddRange(Slices.DecodeReadable<EndpointSlice>([page])));
        return error is null
            ? slices.FindAll(
                slice => slice.Metadata.Labels?.GetValueOrDefault(ResolvedService.ServiceLabel) == wanted.Name)
            : null;
    }
}
