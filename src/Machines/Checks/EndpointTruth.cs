using System.Net;
using Keelson.Base.Codec;
using Keelson.Client;
using Keelson.NodeAgent.Checks;
using Keelson.Objects;
using Keelson.Objects.DiscoveryV1;

namespace Keelson.Machines.Checks;

/// <summary>Compares the addresses that Services lead to with the pods that really run.</summary>
internal static class EndpointTruth
{
    /// <summary>The ready endpoints of a slice, unless it is a check's.</summary>
    public static ReadyEndpoint[] Read(EndpointSlice slice) =>
    [
        .. from endpoint in slice.Endpoints ?? []
           let service = slice.Metadata.Labels?.GetValueOrDefault(WellKnown.ServiceNameLabel)
           where service is not null && endpoint is { Conditions.Ready: not false, Addresses: [_, ..] }
               && !WellKnown.IsOfCheck(slice.Metadata.Namespace, slice.Metadata.Name)
           let pod = endpoint.TargetRef is { Kind: "Pod" } target ? $"{target.Namespace}/{target.Name}" : null
           select new ReadyEndpoint(
               slice.Metadata.Namespace, service, slice.Metadata.Name, endpoint.Addresses![0], pod),
    ];

    public static SliceFacts Describe(EndpointSlice slice) => new(
        Read(slice),
        slice.Metadata.OwnerReferences?.Find(static each => each.Kind == "Service") is { } owner
            && !WellKnown.IsOfCheck(slice.Metadata.Namespace, slice.Metadata.Name)
            ? new ObjectKey(slice.Metadata.Namespace, owner.Name)
            : null,
        IsEmpty: slice.Endpoints is null or [])
    {
        LacksPorts = slice.Ports is null or [],
    };

    /// <summary>
    /// The controller keeps an empty slice for a Service whose selector matches no running pod, and one without ports
    /// for pods that lack the ports which the Service names.
    /// </summary>
    /// <returns>For each such Service, whether it has pods.</returns>
    public static Dictionary<ObjectKey, bool> FindEmptyServices(IEnumerable<SliceFacts> slices) =>
        (from slice in slices
         where slice.Owner is not null
         group slice by slice.Owner!.Value into same
         where same.All(static each => each.IsEmpty || each.LacksPorts)
         select (same.Key, same.Any(static each => !each.IsEmpty))).ToDictionary();

    /// <summary>
    /// Those at an address that no pod has, or another pod than they name. Of the API's own Service, also those that no
    /// API server has published.
    /// </summary>
    /// <param name="ranges">Those whose pods are all among <paramref name="running"/>.</param>
    public static ReadyEndpoint[] FindWrong(
        IEnumerable<ReadyEndpoint> endpoints, IReadOnlyList<IPNetwork> ranges, IEnumerable<RunningPod> running)
    {
        ILookup<string, string> holders = running
            .SelectMany(static pod => pod.Addresses, static (pod, address) => (pod.Name, Address: address))
            .ToLookup(static each => each.Address, static each => each.Name);
        bool IsWrong(ReadyEndpoint endpoint) =>
            endpoint is { Namespace: "default", Service: "kubernetes" } ? endpoint.Slice != endpoint.Service
            : holders.Contains(endpoint.Address) ? endpoint.Pod is { } pod && !holders[endpoint.Address].Contains(pod)
            : IPText.TryParse(endpoint.Address, out IPAddress? address) && ranges.Any(each => each.Contains(address));

        return [.. endpoints.Where(IsWrong)];
    }
}

/// <param name="Pod">With its namespace; null if the endpoint names none.</param>
internal sealed record ReadyEndpoint(string Namespace, string Service, string Slice, string Address, string? Pod);

/// <param name="Owner">The Service for which the controller has written it; otherwise null.</param>
internal sealed record SliceFacts(ReadyEndpoint[] Ready, ObjectKey? Owner, bool IsEmpty)
{
    public bool LacksPorts { get; init; }
}
