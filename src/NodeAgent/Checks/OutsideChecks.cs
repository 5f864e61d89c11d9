using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using Keelson.NodeAgent.Network;
using Keelson.NodeAgent.Network.Dns;
using Keelson.NodeAgent.Network.Netlink;

namespace Keelson.NodeAgent.Checks;

/// <summary>
/// Tries the way out of the cluster. A network may have none, so only what the machine itself reaches, or what has
/// worked before, can fail.
/// </summary>
internal sealed class OutsideChecks(NodeNetwork? network, TimeProvider time)
{
    /// <summary>What is slower is only left out.</summary>
    private static readonly TimeSpan NeighbourTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Such an address may be a cloud's metadata service, from which pods are kept on purpose.</summary>
    private static readonly IPNetwork LinkLocal = IPNetwork.Parse("169.254.0.0/16");

    /// <summary>The families in which the machine has had a default route since the agent's start.</summary>
    private ImmutableHashSet<AddressFamily> _routed = network is null ? [] : [.. ListRoutedFamilies()];
    private volatile bool _hasGotOut;

    public async Task<CheckResult[]> TryResolversAsync(CancellationToken cancellation)
    {
        if (network?.Resolvers is not { } resolvers || resolvers.List() is not [_, ..] all)
        {
            return [];
        }

        string target = string.Join(", ", all.Select(static each => each.Address));
        return await resolvers.TryAsync(cancellation) switch
        {
            ResolverState.Responding => [CheckResult.Of(CheckKinds.Resolvers, target, error: null)],
            ResolverState.Lost => [CheckResult.Of(CheckKinds.Resolvers, target, "no response")],
            ResolverState.Missed => [new(CheckKinds.Resolvers, CheckOutcome.Skipped, target, "no response")],
            _ => [],
        };
    }

    /// <summary>Sees whether pods reach one of the routers and resolvers that their machine reaches.</summary>
    /// <param name="families">Those in which pods have addresses.</param>
    public async Task<CheckResult[]> TryExitAsync(PodCalls calls, IReadOnlyList<AddressFamily> families)
    {
        IPEndPoint[] places = [.. families.SelectMany(ListPlaces)];
        Knock[] own = await Task.WhenAll(places.Select(place => Knock.AtAsync(place, NeighbourTimeout, time)));
        (IPEndPoint Place, Knock Own)[] reached = [.. places.Zip(own).Where(static each => each.Second.IsAnswered)];
        if (reached.Length == 0)
        {
            return [];
        }

        CheckResult result = await calls.LeaveClusterAsync(reached);
        if (result.Outcome == CheckOutcome.Passed)
        {
            _hasGotOut = true;
        }

        return [_hasGotOut ? result : result with { Outcome = CheckOutcome.Skipped }];
    }

    /// <summary>Without that route, neither a machine nor its pods get further than the neighbours.</summary>
    /// <param name="families">Those in which pods have addresses.</param>
    public IEnumerable<CheckResult> FindLostRoutes(IReadOnlyList<AddressFamily> families)
    {
        AddressFamily[] present = families.Count > 0 ? ListRoutedFamilies() : [];
        ImmutableInterlocked.Update(ref _routed, known => known.Union(present));
        return from family in _routed.Intersect(families).Except(present)
               let name = family == AddressFamily.InterNetwork ? "IPv4" : "IPv6"
               select CheckResult.Of(CheckKinds.DefaultRoute, name, "their machine has lost its default route");
    }

    private static List<Route> ListDefaultRoutes()
    {
        using var kernel = new KernelNetwork();
        return kernel.Routes.List().FindAll(static route => route.Destination.PrefixLength == 0);
    }

    private static AddressFamily[] ListRoutedFamilies() =>
        [.. ListDefaultRoutes().Select(static route => route.Destination.BaseAddress.AddressFamily)];

    private IPEndPoint[] ListPlaces(AddressFamily family)
    {
        using var kernel = new KernelNetwork();
        IEnumerable<IPAddress> routers = ListDefaultRoutes().Select(static route => route.Gateway).OfType<IPAddress>();
        return
        [
            .. from address in routers.Concat(network?.Resolvers?.List().Select(static each => each.Address) ?? [])
                   .Except(kernel.Addresses.List().Select(static own => own.Address))
               where address.AddressFamily == family && !IPAddress.IsLoopback(address)
                   && !address.IsIPv6LinkLocal && !LinkLocal.Contains(address)
               select new IPEndPoint(address, DnsServer.Port),
        ];
    }
}
