using Keelson.ApiServer.Addresses;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.ApiServer.Requests;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Rules;
using Keelson.Validation;

namespace Keelson.ApiServer.Registry.Services;

/// <summary>
/// Gives one service its node ports (kubernetes, pkg/registry/core/service/storage: initNodePorts, updateNodePorts,
/// patchAllocatedValues).
/// </summary>
/// <param name="range">The ports that can be given.</param>
/// <param name="taken">The ports of all services; those of this one are added.</param>
/// <param name="random">Returns numbers that are not negative.</param>
internal sealed class NodePortAllocator(PortRange range, HashSet<int> taken, Func<int> random)
{
    /// <summary>A dry run shows ports from here on, as upstream does: nobody should rely on them.</summary>
    private const int FirstPlaceholder = 32769;

    private static readonly FieldPath Ports = FieldPath.Of("spec", "ports");

    public bool IsDryRun { get; init; }

    /// <param name="service">A service of a type that has node ports.</param>
    /// <param name="before">Null for a new service.</param>
    public StatusError? Assign(Service service, ServiceSpec? before)
    {
        ServiceSpec spec = service.Spec;
        if (before is not null)
        {
            Inherit(spec, before);
        }

        StatusError? error = before is null ? AssignNew(service) : AssignChanged(service, before);
        bool hasHealthPort = before is { HealthCheckNodePort: not 0 } && ServiceFields.HasHealthPort(before);
        return error ?? (ServiceFields.HasHealthPort(spec) && !hasHealthPort ? AssignHealthPort(spec) : null);
    }

    public static bool AllocatesPorts(ServiceSpec spec) =>
        spec is { Type: "NodePort" } or { Type: "LoadBalancer", AllocateLoadBalancerNodePorts: not false };

    /// <summary>
    /// Keeps the ports that the server allocated: a client that sends its manifest again leaves them out.
    /// </summary>
    private static void Inherit(ServiceSpec spec, ServiceSpec before)
    {
        if (AllocatesPorts(spec) && AllocatesPorts(before))
        {
            HashSet<int> named = [.. (spec.Ports ?? []).Select(static port => port.NodePort)];
            ILookup<string, int> old =
                (before.Ports ?? []).ToLookup(static port => port.Name, static port => port.NodePort);
            foreach (ServicePort port in (spec.Ports ?? []).Where(static port => port.NodePort == 0))
            {
                port.NodePort = old[port.Name].FirstOrDefault(number => !named.Contains(number));
            }
        }

        if (spec.HealthCheckNodePort == 0 && ServiceFields.HasHealthPort(spec) && ServiceFields.HasHealthPort(before))
        {
            spec.HealthCheckNodePort = before.HealthCheckNodePort;
        }
    }

    /// <summary>Ports with one number and different protocols share a node port, unless they name their own.</summary>
    private StatusError? AssignNew(Service service)
    {
        List<ServicePort> ports = service.Spec.Ports ?? [];
        ILookup<int, int> asked = ports.Where(static port => port.NodePort != 0)
            .ToLookup(static port => port.Port, static port => port.NodePort);
        Dictionary<int, int> shared = [];
        foreach ((int index, ServicePort port) in ports.Index())
        {
            if (port.NodePort == 0 && !AllocatesPorts(service.Spec))
            {
                continue;
            }

            bool isFirst = !shared.TryGetValue(port.Port, out int common);
            if (port.NodePort == 0)
            {
                port.NodePort = isFirst ? asked[port.Port].FirstOrDefault() : common;
            }

            if ((isFirst || port.NodePort != common) && Assign(service, index) is { } error)
            {
                return error;
            }

            shared.TryAdd(port.Port, port.NodePort);
        }

        return null;
    }

    private StatusError? AssignChanged(Service service, ServiceSpec before)
    {
        HashSet<int> own = ServiceFields.HasNodePorts(before)
            ? [.. (before.Ports ?? []).Select(static port => port.NodePort)]
            : [];
        foreach ((int index, ServicePort port) in (service.Spec.Ports ?? []).Index())
        {
            bool isNew = port.NodePort == 0 ? AllocatesPorts(service.Spec) : own.Add(port.NodePort);
            if (isNew && Assign(service, index) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    private StatusError? Assign(Service service, int index)
    {
        ServicePort port = service.Spec.Ports![index];
        if (port.NodePort != 0)
        {
            return Take(port.NodePort) is { } error
                ? AllocationErrors.Invalid(service, Ports.At(index).Child("nodePort"), port.NodePort, error)
                : null;
        }

        port.NodePort = TakeAny();
        return port.NodePort == 0 ? AllocationErrors.Internal("failed to allocate a nodePort: range is full") : null;
    }

    private StatusError? AssignHealthPort(ServiceSpec spec)
    {
        if (spec.HealthCheckNodePort != 0)
        {
            return Take(spec.HealthCheckNodePort) is { } error
                ? AllocationErrors.Internal(
                    $"failed to allocate requested HealthCheck NodePort {spec.HealthCheckNodePort}: {error}")
                : null;
        }

        spec.HealthCheckNodePort = TakeAny();
        return spec.HealthCheckNodePort == 0
            ? AllocationErrors.Internal("failed to allocate a HealthCheck NodePort 0: range is full")
            : null;
    }

    /// <summary>Null if the service has the port now; else why not.</summary>
    private string? Take(int port) =>
        !IsDryRun && (port < range.First || port > range.Last)
            ? $"provided port is not in the valid range. The range of valid ports is {range}"
        : taken.Add(port) ? null
        : "provided port is already allocated";

    /// <summary>Zero if none is free.</summary>
    private int TakeAny()
    {
        int first = IsDryRun ? FirstPlaceholder : range.First;
        FreeNumbers numbers = IsDryRun
            ? new FreeNumbers(NetworkRules.PortMax - first + 1, Reserved: 0)
            : FreeNumbers.OfPorts(range.Last - first + 1);
        if (numbers.Choose(IsDryRun ? 0 : random(), number => taken.Contains(first + number)) is not { } free)
        {
            return 0;
        }

        taken.Add(first + free);
        return first + free;
    }
}
