namespace Keelson.Simulation.Disk;

public enum DiskFaultKind
{
    None,

    /// <summary>
    /// The call has no effect and throws. Data that a failed sync should have covered is never made durable by a later
    /// one.
    /// </summary>
    ErrorBefore,

    /// <summary>The call takes effect and then throws.</summary>
    ErrorAfter,

    /// <summary>Power fails during the call. Its data is in flight, and all further calls fail until a crash.</summary>
    PowerCut,
}
