using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Simulated;

/// <summary>A container that exists only as a record.</summary>
internal sealed class SimulatedContainer(RuntimeContainer status, SimulatedBehaviour behaviour)
{
    public RuntimeContainer Status { get; private set; } = status;

    public SimulatedBehaviour Behaviour { get; } = behaviour;

    /// <summary>Ends the container when its time is over; null if it runs for ever.</summary>
    public ITimer? Timer { get; set; }

    /// <summary>When the container was started, by the monotonic clock.</summary>
    public long StartStamp { get; private set; }

    public void Start(DateTimeOffset now, long stamp)
    {
        Status = Status with { State = ContainerRunState.Running, StartedAt = now };
        StartStamp = stamp;
    }

    /// <summary>False if the container was not running.</summary>
    public bool End(int exitCode, DateTimeOffset now)
    {
        Timer?.Dispose();
        if (!Status.IsRunning)
        {
            return false;
        }

        Status = Status with
        {
            State = ContainerRunState.Exited,
            ExitCode = exitCode,
            Reason = exitCode == 0 ? "Completed" : "Error",
            FinishedAt = now,
        };
        return true;
    }
}
