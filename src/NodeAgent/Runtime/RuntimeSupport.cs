namespace Keelson.NodeAgent.Runtime;

/// <summary>The optional features of a container runtime.</summary>
public sealed record RuntimeSupport
{
    /// <summary>Empty if the runtime does not say, as containerd before 2.0.</summary>
    public IReadOnlyList<HandlerSupport> Handlers { get; init; } = [];

    /// <summary>The runtime can leave out the groups that the image gives its user.</summary>
    public bool HasStrictGroups { get; init; }

    /// <summary>systemd owns the control groups, and they have the names of slices.</summary>
    public bool UsesSystemd { get; init; }

    /// <summary>The runtime would start a container without its <see cref="ContainerConfig.CdiDevices"/>.</summary>
    public bool IgnoresCdi { get; init; }

    /// <summary>A handler that the runtime does not list supports nothing.</summary>
    public HandlerSupport Of(string handler) =>
        Handlers.FirstOrDefault(support => support.Name == handler) ?? new HandlerSupport(handler);
}
