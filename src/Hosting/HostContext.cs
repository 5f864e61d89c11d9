using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.Hosting;

/// <summary>What hosted components take from their process. By default they are silent, and never restart.</summary>
internal sealed record HostContext(TimeProvider Time)
{
    /// <summary>The clock by which clients check certificates; null to use the host's clock.</summary>
    public TimeProvider? CertificateTime { get; init; }

    /// <summary>Returns the logger of a component, by its name.</summary>
    public Func<string, ILogger> LoggerOf { get; init; } = static _ => NullLogger.Instance;

    /// <summary>Receives progress messages for the user.</summary>
    public TextWriter Output { get; init; } = TextWriter.Null;

    public TextWriter Warnings { get; init; } = TextWriter.Null;

    /// <summary>Asks the owner to stop the host and start it again, for the given reason.</summary>
    public Action<string> RequestRestart { get; init; } = static _ => { };

    /// <summary>Whether the host is stopping only to start again, so that its pods must keep running.</summary>
    public Func<bool> IsRestarting { get; init; } = static () => false;

    /// <summary>
    /// Whether the machine goes down or stops being a node, so that pods that are kept otherwise end.
    /// </summary>
    public Func<Task<bool>> IsMachineStopping { get; init; } = static () => Task.FromResult(false);

    /// <summary>Whether a machine that is stopping will not come back as a node.</summary>
    internal Func<bool> IsUninstalling { get; init; } = static () => false;

    /// <summary>Tells the owner how much longer than usual this stop may take.</summary>
    public Action<TimeSpan> ExtendStop { get; init; } = static _ => { };
}
