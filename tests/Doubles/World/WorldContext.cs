namespace Keelson.Simulation.World;

/// <summary>Lets awaiting code continue as events of the world, on its only thread.</summary>
internal sealed class WorldContext(SimulatedWorld world) : SynchronizationContext
{
    public override void Post(SendOrPostCallback d, object? state) =>
        world.After(0, "continues", () => Run(() => d(state)));

    /// <summary>Whatever is awaited in here continues in this context.</summary>
    public void Run(Action work)
    {
        SynchronizationContext? before = Current;
        SetSynchronizationContext(this);
        try
        {
            work();
        }
        finally
        {
            SetSynchronizationContext(before);
        }
    }

    /// <summary>Completes after this much virtual time.</summary>
    public Task PauseAsync(long microseconds)
    {
        var over = new TaskCompletionSource();
        world.After(microseconds, "a pause ends", over.SetResult);
        return over.Task;
    }
}
