using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Admission;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Storage;
using Keelson.Objects.CoreV1;
using Keelson.Objects.NetworkingV1;
using Keelson.Objects.Rules;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Fills in the addresses and node ports of a service, and checks that those which it names are free (kubernetes,
/// pkg/registry/core/service/storage/alloc.go). It only reads: <see cref="ServiceWriter"/> takes them.
/// </summary>
internal sealed class ServiceAllocator(
    ObjectStorage storage, IPAddressRecords records, DefaultRange ranges, RandomNames random)
    : IAdmissionPlugin
{
    /// <summary>
    /// After this many random picks were taken, the range is probably crowded, and all of its addresses are read.
    /// </summary>
    private const int GuessesMax = 8;

    private static readonly FieldPath Addresses = FieldPath.Of("spec", "clusterIPs");

    public required PortRange NodePorts { get; init; }

    public ValueTask<StatusError?> PrepareAsync(AdmissionRequest request) =>
        request is { Value: Service service, Write.Subresource: "" }
        && ServiceFields.HasAddress(service.Spec)
            ? AssignAsync(service, ((Service?)request.Before)?.Spec, request)
            : default;

    private static StatusError Refuse(Service service, string address, string why) => AllocationErrors.Invalid(
        service, Addresses, service.Spec.ClusterIPs, $"failed to allocate IP {address}: {why}");

    private async ValueTask<StatusError?> AssignAsync(Service service, ServiceSpec? before, AdmissionRequest request)
    {
        ApiResult<AddressRanges> known = await ranges.ReadAllAsync(request.Write.Cancellation);
        if (!known.IsOK)
        {
            return known.Error;
        }

        ServiceFields.Align(service.Spec, before ?? new ServiceSpec());
        var errors = new FieldFaults();
        var families = new ServiceFamilies(known.Value.Families);
        families.Decide(service.Spec, before, errors);
        return AllocationErrors.Invalid(service, errors)
            ?? await AssignAddressesAsync(service, before, known.Value, request)
            ?? await AssignPortsAsync(service, before, request);
    }

    private async ValueTask<StatusError?> AssignAddressesAsync(
        Service service, ServiceSpec? before, AddressRanges known, AdmissionRequest request)
    {
        ServiceSpec spec = service.Spec;
        if (spec.ClusterIP == "None" || before?.ClusterIP == "None")
        {
            return null;
        }

        // Validation refuses changes to the service's existing addresses. A service that was stored with a family which
        // the cluster lacks gets no address of that family.
        IEnumerable<(int, string)> missing = (spec.IpFamilies ?? []).Index()
            .Skip(ServiceClaims.AddressesOf(before).Count)
            .TakeWhile(family => known.Families.Contains(family.Item));
        foreach ((int index, string family) in missing)
        {
            StatusError? error = spec.ClusterIPs?.ElementAtOrDefault(index) is { } asked
                ? await CheckAsync(service, asked, known, request)
                : await AddAsync(service, family, known, request);
            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>A dry run does not ask whether the address is taken, as upstream's does not.</summary>
    private async ValueTask<StatusError?> CheckAsync(
        Service service, string asked, AddressRanges known, AdmissionRequest request)
    {
        if (!NetworkAddress.TryParse(asked, out NetworkAddress address) || !known.Contains(address))
        {
            return Refuse(service, asked, "the provided network does not match the current range");
        }

        if (request.Write.IsDryRun)
        {
            return null;
        }

        ApiResult<Found<IPAddress>> found = await records.FindAsync(address.ToString(), request.Write.Cancellation);
        return found.Value?.Value is null ? found.Error : Refuse(service, asked, "provided IP is already allocated");
    }

    /// <summary>A dry run shows the address of the network itself, which no service ever has.</summary>
    private async ValueTask<StatusError?> AddAsync(
        Service service, string family, AddressRanges known, AdmissionRequest request)
    {
        ApiResult<string> chosen = request.Write.IsDryRun && known.Of(family).Any()
            ? known.Of(family).First().First.ToString()
            : await ChooseAsync(service, family, known, request.Write.Cancellation);
        if (chosen.IsOK)
        {
            service.Spec.ClusterIPs = [.. service.Spec.ClusterIPs ?? [], chosen.Value];
            service.Spec.ClusterIP = service.Spec.ClusterIPs[0];
        }

        return chosen.Error;
    }

    private async ValueTask<ApiResult<string>> ChooseAsync(
        Service service, string family, AddressRanges known, CancellationToken cancellation)
    {
        // The first address of the primary family is kept for the service "kubernetes", also before that exists.
        NetworkAddress? first = family == known.Families[0] ? known.FirstOf(family) : null;
        HashSet<NetworkAddress> taken = first is null ? [] : [first.Value];
        NetworkAddress? next =
            service.Metadata is { Namespace: KubernetesService.DefaultNamespace, Name: KubernetesService.Name }
                ? first
                : null;
        for (int guess = 1; (next ?? known.Choose(family, taken, random.NewNumber())) is { } address; guess++)
        {
            ApiResult<Found<IPAddress>> found = await records.FindAsync(address.ToString(), cancellation);
            if (found.Value?.Value is null)
            {
                return found.IsOK ? address.ToString() : found.Error;
            }

            taken.Add(address);
            next = null;
            if (guess == GuessesMax && await records.CollectAsync(taken, cancellation) is { } error)
            {
                return error;
            }
        }

        return AllocationErrors.Internal("failed to allocate a serviceIP: range is full");
    }

    private async ValueTask<StatusError?> AssignPortsAsync(
        Service service, ServiceSpec? before, AdmissionRequest request)
    {
        if (!ServiceFields.HasNodePorts(service.Spec))
        {
            return null;
        }

        ApiResult<NodePortList> list = await NodePortList.ReadAsync(storage, request.Write.Cancellation);
        return !list.IsOK ? list.Error
            : new NodePortAllocator(NodePorts, [.. list.Value.Ports], random.NewNumber)
            {
                IsDryRun = request.Write.IsDryRun,
            }.Assign(service, before);
    }
}
