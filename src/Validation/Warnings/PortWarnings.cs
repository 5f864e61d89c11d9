using Keelson.Objects.CoreV1;
using Keelson.Validation.Pods;

namespace Keelson.Validation.Warnings;

/// <summary>Warnings about ports of different containers (kubernetes, pkg/api/pod/warnings.go).</summary>
internal static class PortWarnings
{
    /// <summary>Limits the comparisons of ports with the same number.</summary>
    private const int ComparedMax = 16;

    public static IEnumerable<string> Of(PodSpec spec, FieldPath field)
    {
        (ContainerPort Port, FieldPath Field)[] ports =
        [
            .. PodContainers.Of(spec, field).SelectMany(static entry => (entry.Container.Ports ?? []).Select(
                (port, index) => (port, entry.Field.Child("ports").At(index)))),
        ];
        return [.. OfNumbers(ports), .. OfNames(ports)];
    }

    private static IEnumerable<string> OfNumbers((ContainerPort Port, FieldPath Field)[] ports)
    {
        Dictionary<(int Number, string Protocol), List<(ContainerPort Port, FieldPath Field)>> similar = [];
        for (int index = 0; index < ports.Length; index++)
        {
            (ContainerPort port, FieldPath field) = ports[index];
            if (port is { HostIP.Length: > 0, HostPort: 0 })
            {
                yield return $"{field}: hostIP set without hostPort: {{Name:{port.Name} HostPort:0 "
                    + $"ContainerPort:{port.ContainerPortValue} Protocol:{port.Protocol} HostIP:{port.HostIP}}}";
            }

            if (!similar.TryGetValue((port.ContainerPortValue, port.Protocol), out var others))
            {
                others = [];
                similar.Add((port.ContainerPortValue, port.Protocol), others);
            }

            foreach ((ContainerPort other, FieldPath path) in others)
            {
                if (Compare(port, other) is { } relation)
                {
                    yield return $"{field}: {relation} port definition with {path}";
                }
            }

            if (others.Count < ComparedMax)
            {
                others.Add(ports[index]);
            }
        }
    }

    private static string? Compare(ContainerPort port, ContainerPort other) =>
        port.HostPort == other.HostPort && port.HostIP == other.HostIP ? "duplicate"
        : port.HostPort == 0 || other.HostPort == 0 ? "overlapping"
        : port.HostPort == other.HostPort && port.HostIP.Length == 0 != (other.HostIP.Length == 0)
            ? "dangerously ambiguous"
        : null;

    private static IEnumerable<string> OfNames((ContainerPort Port, FieldPath Field)[] ports)
    {
        Dictionary<string, FieldPath> names = new(StringComparer.Ordinal);
        foreach ((ContainerPort port, FieldPath field) in ports)
        {
            if (port.Name.Length > 0 && !names.TryAdd(port.Name, field))
            {
                FieldPath first = names[port.Name];
                yield return $"{field}: duplicate port name {GoStrings.Quote(port.Name)} with {first}, services and "
                    + $"probes that select ports by name will use {first}";
            }
        }
    }
}
