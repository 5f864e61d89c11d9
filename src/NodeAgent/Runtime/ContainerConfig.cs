namespace Keelson.NodeAgent.Runtime;

/// <summary>How to make a container: CRI's ContainerConfig.</summary>
public sealed record ContainerConfig
{
    public required string Name { get; init; }

    /// <summary>How often the container was started before; with the name it must be unique in the sandbox.</summary>
    public int Attempt { get; init; }

    /// <summary>
    /// The image as the runtime names it: the result of <see cref="IContainerRuntime.ImageStatusAsync"/>.
    /// </summary>
    public required string Image { get; init; }

    /// <summary>Replaces the image's entry point.</summary>
    public IReadOnlyList<string> Command { get; init; } = [];

    public IReadOnlyList<string> Args { get; init; } = [];

    /// <summary>Empty for the image's own.</summary>
    public string WorkingDirectory { get; init; } = "";

    public IReadOnlyList<KeyValuePair<string, string>> Environment { get; init; } = [];

    public IReadOnlyList<ContainerMount> Mounts { get; init; } = [];

    public IReadOnlyList<ContainerDevice> Devices { get; init; } = [];

    /// <summary>Names in the Container Device Interface, such as "nvidia.com/gpu=0".</summary>
    public IReadOnlyList<string> CdiDevices { get; init; } = [];

    /// <summary>Where its output goes, below the sandbox's log directory.</summary>
    public string LogPath { get; init; } = "";

    public bool HasStdin { get; init; }

    /// <summary>Input ends when the first client leaves.</summary>
    public bool ClosesStdin { get; init; }

    public bool HasTerminal { get; init; }

    public ContainerResources Resources { get; init; } = new();

    public required ContainerSecurity Security { get; init; }

    public IReadOnlyDictionary<string, string> Labels { get; init; } = new Dictionary<string, string>();

    public IReadOnlyDictionary<string, string> Annotations { get; init; } = new Dictionary<string, string>();
}
