using Keelson.Base.Seams;
using Keelson.Simulation.Disk;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Host.Threads;
using Keelson.Store.Log;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// The threads of a simulated process: loops, concurrent log writes and answers are all events of the world.
/// </summary>
internal class SimulatedThreads(SimulatedMachine machine, TimedDisk disk, LogRecorder recorder) : IEngineThreads
{
    private readonly TaskCompletionSource _stopped = new();
    private Action<Exception>? _fail;
    private Action? _stop;
    private bool _isKilled;
    private SimulatedLogWriters? _logWriters;

    /// <summary>The engine has started completely, so it must be informed of its end.</summary>
    public bool IsOpen { get; private set; }

    /// <summary>Called just before the engine's loops end.</summary>
    public Action Stopping { get; set; } = static () => { };

    protected SimulatedMachine Machine => machine;

    protected TimedDisk Disk => disk;

    protected LogRecorder Recorder => recorder;

    public ILoop CreateLoop(string name, Func<TimeSpan> step, Action<Exception> failed)
    {
        _fail ??= failed;
        return new SimulatedLoop(machine.Create(name, step, failed), () => IsOpen = true);
    }

    public ILogWriters CreateLogWriters(
        IDisk disk, Action<LogWrite, Exception?> completed, IStoreObserver? observer) =>
        _logWriters = CreateWriters(completed);

    public void Queue(IThreadPoolWorkItem work) =>
        machine.World.After(machine.Schedule.DrawWake(machine.Random), $"{machine.Name} answers", () => Execute(work));

    /// <summary>A stop after an internal failure waits for the present step; one after a kill does not.</summary>
    public Task Run(Action work)
    {
        _stop = work;
        if (!_isKilled)
        {
            machine.World.After(0, $"{machine.Name} stops", RunStop);
        }

        return _stopped.Task;
    }

    /// <summary>No loop can run during the wait, so it ends as if its time were up.</summary>
    public void WaitUntil(Func<bool> condition, TimeSpan timeout)
    {
    }

    /// <summary>Ends the process: no further events, no effects of the present step; its memory is freed.</summary>
    public void Kill()
    {
        _isKilled = true;
        machine.Kill();
        _logWriters?.Abandon();
        if (IsOpen)
        {
            _fail?.Invoke(new ProcessKilledException());
            RunStop();
        }
    }

    protected virtual SimulatedLogWriters CreateWriters(Action<LogWrite, Exception?> completed) =>
        new(disk, machine, recorder, completed);

    private void RunStop()
    {
        if (_stop is not { } stop)
        {
            return;
        }

        _stop = null;
        IsOpen = false;
        Stopping();
        try
        {
            stop();
        }
        catch (Exception failure) when (failure is DiskException || StoreDamageException.Find(failure) is not null)
        {
            _stopped.SetException(failure);
            return;
        }

        _stopped.SetResult();
    }

    private void Execute(IThreadPoolWorkItem work)
    {
        if (_isKilled)
        {
            return;
        }

        if (machine.IsPaused)
        {
            machine.WhenResumed(work.Execute);
            return;
        }

        work.Execute();
    }
}
