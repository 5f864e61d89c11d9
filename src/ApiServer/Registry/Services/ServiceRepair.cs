using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Microsoft.Extensions.Logging;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Adopts services that were stored by kube-apiserver or by a version without address allocation: records the addresses
/// and ports that they name, and then allocates those that they lack. It runs at every start, because such a server may
/// have run in between, and writes nothing if all is in order. Other servers may be serving meanwhile.
/// </summary>
internal sealed class ServiceRepair(
    ObjectStorage storage, IPAddressRecords records, ServiceAllocator allocator, ServiceWriter writer, ILogger logger)
{
    private static readonly StatusError LostRace = StatusErrors.Unavailable("conflict with another API server");

    public required StoredObjects<Service> Services { get; init; }

    public required StoredObjects<IPAddress> Addresses { get; init; }

    /// <summary>Returns an error if it has to be called again.</summary>
    /// <param name="progress">Called for each service that was repaired.</param>
    /// <param name="cancellation">Ends the wait for the store.</param>
    public async ValueTask<StatusError?> AdoptAsync(Action progress, CancellationToken cancellation)
    {
        ApiResult<NodePortList> ports = await NodePortList.ReadAsync(storage, cancellation);
        if (!ports.IsOK)
        {
            return ports.Error;
        }

        var survey = new AddressAudit();
        StatusError? error = await Services.VisitAsync(survey.Add, ports.Value.AsOf, cancellation)
            ?? await Addresses.VisitAsync(survey.Add, ports.Value.AsOf, cancellation)
            ?? await RecordAsync(ports.Value, survey.Ports, cancellation);
        foreach ((NetworkAddress address, string holder) in survey.Mismatches)
        {
            error ??= HandleResult(holder, await RecordAsync(address, holder, cancellation), progress);
        }

        foreach (string holder in survey.Incomplete)
        {
            error ??= HandleResult(holder, await CompleteAsync(holder, cancellation), progress);
        }

        return error;
    }

    private static StatusError? ErrorOf(ApiResult<WriteOutcome> outcome) =>
        outcome is { IsOK: true, Value.Succeeded: false } ? LostRace : outcome.Error;

    /// <summary>A full range or a service that breaks today's rules must not keep the server from starting.</summary>
    private StatusError? HandleResult(string holder, StatusError? error, Action progress)
    {
        if (error is null)
        {
            progress();
        }
        else if (error.Reason is "Invalid" or "InternalError" or "RequestEntityTooLarge")
        {
            logger.ServiceIncomplete(holder, error.Message);
            return null;
        }

        return error;
    }

    private async ValueTask<StatusError?> RecordAsync(
        NodePortList recorded, List<int> named, CancellationToken cancellation) =>
        recorded.Ports.SequenceEqual(named.Order())
            ? null
            : ErrorOf(await storage.WriteAsync(recorded.Replace(named), cancellation));

    /// <summary>Updates the IPAddress record so that it matches whether the service names the address.</summary>
    private async ValueTask<StatusError?> RecordAsync(
        NetworkAddress address, string holder, CancellationToken cancellation)
    {
        (string ns, string name) = AddressHolders.Split(holder);
        ApiResult<Found<Service>> service = await Services.FindAsync(ns, name, cancellation);
        ApiResult<Found<IPAddress>> record = await records.FindAsync(address.ToString(), cancellation);
        if (!service.IsOK || !record.IsOK)
        {
            return service.Error ?? record.Error;
        }

        IPAddress? found = record.Value.Value;
        bool isNamed = ServiceClaims.AddressesOf(service.Value.Value?.Spec).Contains(address);
        if (isNamed == (found is not null && AddressHolders.Of(found).Contains(holder)))
        {
            return null;
        }

        if (isNamed && found is not null)
        {
            logger.AddressNamedTwice(address.ToString(), holder);
        }

        ObjectWrite change = isNamed ? records.Assign(address, found, holder) : records.Release(found!, holder);
        Revision read = StoredObjects<Service>.RevisionOf(service.Value.Value);
        return ErrorOf(await records.WriteAsync(change, (Services.KeyOf(ns, name), read), cancellation));
    }

    /// <summary>The service is not validated: it was stored under the rules of its time.</summary>
    private async ValueTask<StatusError?> CompleteAsync(string holder, CancellationToken cancellation)
    {
        (string ns, string name) = AddressHolders.Split(holder);
        while (true)
        {
            ApiResult<Found<Service>> found = await Services.FindAsync(ns, name, cancellation);
            if (found.Value?.Value is not { } before)
            {
                return found.Error;
            }

            var value = (Service)before.Clone();
            var request = new AdmissionRequest(
                new WriteRequest(Services.Kind, ns, name) { Cancellation = cancellation }, value, before);
            StatusError? error = await allocator.PrepareAsync(request);
            if (error is not null || value.DeepEquals(before))
            {
                return error;
            }

            var write = new ObjectWrite(
                Services.KeyOf(ns, name), StoredObjects<Service>.RevisionOf(before), StorageCodec.Encode(value));
            ApiResult<WriteOutcome> outcome = await writer.WriteAsync(write, request);
            if (outcome is not { IsOK: true, Value.Succeeded: false })
            {
                return outcome.Error;
            }
        }
    }
}
