namespace Keelson.NodeAgent.Probes;

/// <summary>Runs the probes and lifecycle hooks of containers.</summary>
public interface IProber
{
    /// <summary>Probes once. An unreachable container is a failed probe, not an exception.</summary>
    Task<ProbeAnswer> ProbeAsync(ProbeTarget target, Probe probe, CancellationToken cancellation);

    /// <summary>Runs a postStart or preStop hook.</summary>
    /// <returns>Why it failed; empty if it did not.</returns>
    Task<string> RunHookAsync(ProbeTarget target, LifecycleHandler hook, CancellationToken cancellation);
}
