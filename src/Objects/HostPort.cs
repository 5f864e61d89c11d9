using Keelson.Objects.CoreV1;

namespace Keelson.Objects;

/// <summary>A port of the node that a container takes.</summary>
internal readonly record struct HostPort(string Address, string Protocol, int Number)
{
    private const string AnyAddress = "0.0.0.0";

    /// <summary>Two containers cannot have the same port, unless on different addresses.</summary>
    public bool Conflicts(HostPort other) =>
        Number == other.Number && Protocol == other.Protocol
        && (Address == other.Address || Address == AnyAddress || other.Address == AnyAddress);

    /// <summary>The host ports of the containers that run at the same time.</summary>
    public static IReadOnlyList<HostPort> Of(PodSpec spec) =>
    [
        .. from container in (spec.InitContainers ?? []).Where(static container => container.RestartPolicy == "Always")
               .Concat(spec.Containers ?? [])
           from port in container.Ports ?? []
           where port.HostPort > 0
           select new HostPort(
               port.HostIP.Length > 0 ? port.HostIP : AnyAddress,
               port.Protocol.Length > 0 ? port.Protocol : "TCP",
               port.HostPort),
    ];
}
