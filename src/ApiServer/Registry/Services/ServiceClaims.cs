using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.CoreV1;
using Keelson.Validation;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// The addresses and ports that a service holds exclusively. Null stands for a service that does not exist.
/// </summary>
internal static class ServiceClaims
{
    public const string Version4 = "IPv4";
    public const string Version6 = "IPv6";

    /// <summary>At most one of each family.</summary>
    public static List<NetworkAddress> AddressesOf(ServiceSpec? spec)
    {
        List<NetworkAddress> found = [];
        if (spec is null || !ServiceFields.HasAddress(spec))
        {
            return found;
        }

        foreach (string text in spec.ClusterIPs is { Count: > 0 } all ? all : [spec.ClusterIP])
        {
            if (NetworkAddress.TryParse(text, out NetworkAddress address)
                && found.TrueForAll(other => other.IsVersion6 != address.IsVersion6))
            {
                found.Add(address);
            }
        }

        return found;
    }

    /// <summary>A service's node ports, the health check's included; each once, whatever the protocols.</summary>
    public static HashSet<int> PortsOf(ServiceSpec? spec) => spec is null || !ServiceFields.HasNodePorts(spec)
        ? []
        :
        [
            .. (spec.Ports ?? []).Select(static port => port.NodePort)
                .Append(ServiceFields.HasHealthPort(spec) ? spec.HealthCheckNodePort : 0)
                .Where(static port => port > 0),
        ];

    public static string FamilyOf(NetworkAddress address) => address.IsVersion6 ? Version6 : Version4;

    /// <param name="text">An address or a network.</param>
    public static string FamilyOf(string text) => NetworkRules.IsVersion6(text) ? Version6 : Version4;
}
