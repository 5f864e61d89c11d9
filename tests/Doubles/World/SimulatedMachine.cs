namespace Keelson.Simulation.World;

/// <summary>The scheduling that a node's actors share; they are paused and killed together.</summary>
internal sealed class SimulatedMachine(SimulatedWorld world, string name, ScheduleSettings schedule)
{
    private readonly List<SimulatedActor> _actors = [];
    private readonly List<Action> _missed = [];

    public SimulatedWorld World => world;

    public string Name => name;

    public ScheduleSettings Schedule => schedule;

    public SeededRandom Random { get; } = world.RandomOf($"schedule of {name}");

    /// <summary>
    /// No step of the process runs (SIGSTOP, or a suspended virtual machine); disk and network continue.
    /// </summary>
    public bool IsPaused { get; private set; }

    public void Pause()
    {
        IsPaused = true;
        world.Note($"{name} pauses");
    }

    public void Resume()
    {
        IsPaused = false;
        world.Note($"{name} goes on");
        _actors.ForEach(actor => actor.Resume());
        Action[] missed = [.. _missed];
        _missed.Clear();
        Array.ForEach(missed, each => each());
    }

    /// <summary>Executes an action when the paused process continues; never if it is killed before.</summary>
    public void WhenResumed(Action action) => _missed.Add(action);

    public SimulatedActor Create(string actor, Func<TimeSpan> step, Action<Exception> failed)
    {
        var created = new SimulatedActor(this, $"{name} {actor}", step, failed);
        _actors.Add(created);
        return created;
    }

    /// <summary>Ends the process: none of its actors executes another step.</summary>
    public void Kill()
    {
        IsPaused = false;
        _actors.ForEach(actor => actor.Dispose());
        _actors.Clear();
        _missed.Clear();
    }
}
