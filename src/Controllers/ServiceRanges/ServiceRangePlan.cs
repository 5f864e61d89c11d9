using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Controllers.Plans;
using Keelson.Objects.MetaV1;
using Keelson.Objects.NetworkingV1;
using IPNetwork = System.Net.IPNetwork;
using NetAddress = System.Net.IPAddress;

namespace Keelson.Controllers.ServiceRanges;

/// <summary>
/// Says whether a ServiceCIDR is ready to allocate addresses, and keeps one that is deleted for as long as services
/// need it (kubernetes, pkg/controller/servicecidrs/servicecidrs_controller.go).
/// </summary>
internal static class ServiceRangePlan
{
    public const string Finalizer = "networking.k8s.io/service-cidr-finalizer";

    /// <summary>An API server that has not seen the deletion may still allocate an address.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(10);

    /// <param name="range">The one to plan for.</param>
    /// <param name="all">All ranges.</param>
    /// <param name="addresses">All addresses.</param>
    public static Plan Of(ServiceCIDR range, IEnumerable<ServiceCIDR> all, IEnumerable<IPAddress> addresses, Moment now)
    {
        bool isProtected = range.Metadata.Finalizers?.Contains(Finalizer) == true;
        if (range.Metadata.DeletionTimestamp is not { } deleted)
        {
            return isProtected
                ? SetReady(range, ("True", "", "Kubernetes Service CIDR is ready"), now)
                : SetFinalizers(range, [.. range.Metadata.Finalizers ?? [], Finalizer]);
        }

        if (IsNeeded(range, all, addresses))
        {
            const string why = "There are still IPAddresses referencing the ServiceCIDR, "
                + "please remove them or create a new ServiceCIDR";
            return SetReady(range, ("False", "Terminating", why), now);
        }

        TimeSpan left = Grace - now.Since(deleted);
        return !isProtected ? Plan.Nothing
            : left > TimeSpan.Zero ? new Plan { RequeueAfter = left }
            : SetFinalizers(range, range.Metadata.Finalizers!.FindAll(static finalizer => finalizer != Finalizer));
    }

    /// <summary>Unlike upstream, ranges that are being deleted do not stand in for each other.</summary>
    private static bool IsNeeded(ServiceCIDR range, IEnumerable<ServiceCIDR> all, IEnumerable<IPAddress> addresses)
    {
        IPNetwork[] own = [.. NetworksOf(range)];
        IPNetwork[] staying =
            [.. all.Where(static cidr => cidr.Metadata.DeletionTimestamp is null).SelectMany(NetworksOf)];
        return addresses.Any(ipAddress =>
            ipAddress.Metadata.Labels?.GetValueOrDefault("ipaddress.kubernetes.io/managed-by") == "ipallocator.k8s.io"
            && NetAddress.TryParse(ipAddress.Metadata.Name, out NetAddress? address)
            && Array.Exists(own, network => CanAllocate(network, address))
            && !Array.Exists(staying, network => CanAllocate(network, address)));
    }

    /// <summary>The network address is never allocated, nor is the IPv4 broadcast address.</summary>
    private static bool CanAllocate(IPNetwork network, NetAddress address) =>
        network.Contains(address) && !address.Equals(network.BaseAddress)
        && (address.GetAddressBytes() is not { Length: 4 } bytes
            || (BinaryPrimitives.ReadUInt32BigEndian(bytes) | ~(uint.MaxValue >> network.PrefixLength))
                != uint.MaxValue);

    private static IEnumerable<IPNetwork> NetworksOf(ServiceCIDR range) => (range.Spec.Cidrs ?? [])
        .Select(static text => IPText.TryParseNetwork(text, out IPNetwork one) ? one : (IPNetwork?)null)
        .OfType<IPNetwork>();

    private static Plan SetFinalizers(ServiceCIDR range, List<string> finalizers)
    {
        var copy = (ServiceCIDR)range.Clone();
        copy.Metadata.Finalizers = finalizers;
        return new Plan { Writes = [new Write.Update(copy)] };
    }

    private static Plan SetReady(ServiceCIDR range, (string Status, string Reason, string Message) wanted, Moment now)
    {
        static bool IsReady(Condition one) => one.Type == "Ready";

        if (range.Status.Conditions?.Find(IsReady) is { } found
            && (found.Status, found.Reason, found.Message) == wanted)
        {
            return Plan.Nothing;
        }

        var copy = (ServiceCIDR)range.Clone();
        (copy.Status.Conditions ??= []).RemoveAll(IsReady);
        copy.Status.Conditions.Add(new Condition
        {
            Type = "Ready",
            Status = wanted.Status,
            Reason = wanted.Reason,
            Message = wanted.Message,
            LastTransitionTime = now.Date,
        });
        return new Plan { Writes = [new Write.UpdateStatus(copy)] };
    }
}
