namespace Keelson.NodeAgent.Probes;

/// <summary>Finds the port that a probe or a hook means.</summary>
internal static class ContainerPorts
{
    /// <summary>Null if the container has no port of that name.</summary>
    public static int? Find(Container container, IntOrString port) =>
        port.Text is not { } name ? port.Number
        : int.TryParse(name, CultureInfo.InvariantCulture, out int number) ? number
        : container.Ports?.Find(port => port.Name == name)?.ContainerPortValue;
}
