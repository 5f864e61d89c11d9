using Microsoft.Extensions.Logging;

namespace Keelson.Testing;

/// <summary>Settings of a <see cref="TestCluster"/>.</summary>
public sealed record TestClusterOptions
{
    /// <summary>How many nodes there are, named <c>simulated-0</c> and so on. With none, pods stay pending.</summary>
    public int NodeCount { get; init; } = 3;

    /// <summary>How many devices of the DeviceClass <c>gpu.simulated.keelson</c> each node offers; up to 128.</summary>
    public int DevicesPerNode { get; init; }

    /// <summary>The version of Kubernetes that it serves.</summary>
    public KubernetesVersion Version { get; init; } = KubernetesVersion.Newest;

    /// <summary>How long a wait may take, in real time; may be <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
    public TimeSpan WaitTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Receives the logs of all components; null for none.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }
}
