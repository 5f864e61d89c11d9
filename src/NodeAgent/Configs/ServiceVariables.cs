namespace Keelson.NodeAgent.Configs;

/// <summary>Environment variables that tell of services (kubernetes, pkg/kubelet/envvars/envvars.go).</summary>
internal static class ServiceVariables
{
    public static IEnumerable<KeyValuePair<string, string>> Of(Service service)
    {
        string prefix = NameOf(service.Metadata.Name);
        string address = service.Spec.ClusterIP;
        if (service.Spec.Ports is not [var first, ..])
        {
            yield break;
        }

        yield return new(prefix + "_SERVICE_HOST", address);
        yield return new(prefix + "_SERVICE_PORT", Text(first.Port));
        foreach (ServicePort port in service.Spec.Ports.Where(static port => port.Name.Length > 0))
        {
            yield return new($"{prefix}_SERVICE_PORT_{NameOf(port.Name)}", Text(port.Port));
        }

        yield return new(prefix + "_PORT", UrlOf(first, address));
        foreach (ServicePort port in service.Spec.Ports)
        {
            string name = $"{prefix}_PORT_{Text(port.Port)}_{port.Protocol.ToUpperInvariant()}";
            yield return new(name, UrlOf(port, address));
            yield return new(name + "_PROTO", Lower(port.Protocol));
            yield return new(name + "_PORT", Text(port.Port));
            yield return new(name + "_ADDR", address);
        }
    }

    private static string UrlOf(ServicePort port, string address) =>
        $"{Lower(port.Protocol)}://{(address.Contains(':', StringComparison.Ordinal) ? $"[{address}]" : address)}"
            + $":{Text(port.Port)}";

    private static string NameOf(string name)
    {
        string upper = name.Replace('-', '_').Replace('.', '_').ToUpperInvariant();
        return char.IsAsciiDigit(upper[0]) ? "_" + upper : upper;
    }

    // Protocols are TCP, UDP and SCTP.
    private static string Lower(string protocol) =>
        string.Create(protocol.Length, protocol, static (span, text) => text.AsSpan().ToLowerInvariant(span));

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
