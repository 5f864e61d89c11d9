namespace Keelson.Simulation.World;

/// <summary>
/// A loop without a thread. It executes a step, is busy for the time that the step took, and sleeps until it is woken
/// or its timeout ends.
/// </summary>
/// <remarks>
/// Guarantee: after a <see cref="Wake"/> before or during a step another step follows, but not before the time of the
/// present one is over.
/// </remarks>
internal sealed class SimulatedActor : IDisposable
{
    private readonly SimulatedMachine _machine;
    private readonly SimulatedWorld _world;
    private readonly string _name;
    private readonly Func<TimeSpan> _step;
    private readonly Action<Exception> _failed;
    private WorldEvent? _next;
    private long _busyUntil;
    private bool _started;
    private bool _ended;
    private bool _running;
    private bool _woken;
    private bool _missed;

    /// <param name="machine">The machine it runs on.</param>
    /// <param name="name">For the journal.</param>
    /// <param name="step">
    /// Does some work and returns how long to sleep unless woken: zero to continue immediately, Timeout.Infinite for no
    /// limit.
    /// </param>
    /// <param name="failed">Called with an exception of the step, after which the actor ends.</param>
    public SimulatedActor(SimulatedMachine machine, string name, Func<TimeSpan> step, Action<Exception> failed)
    {
        _machine = machine;
        _world = machine.World;
        _name = name;
        _step = step;
        _failed = failed;
    }

    public bool HasEnded => _ended;

    public void Start()
    {
        _started = true;
        Plan(_world.Now + _machine.Schedule.DrawWake(_machine.Random));
    }

    public void Wake()
    {
        // Several wake-ups before a step count as one, so no random delay is drawn.
        if (_woken || _ended)
        {
            return;
        }

        _woken = true;
        if (_started && !_running)
        {
            Plan(_world.Now + _machine.Schedule.DrawWake(_machine.Random));
        }
    }

    /// <summary>After a pause: missed events happen now.</summary>
    public void Resume()
    {
        if (_missed && !_ended)
        {
            _missed = false;
            Plan(_world.Now + _machine.Schedule.DrawWake(_machine.Random));
        }
    }

    public void Dispose()
    {
        _ended = true;
        _next?.Cancel();
        _next = null;
    }

    private void Plan(long time)
    {
        long earliest = Math.Max(time, _busyUntil);
        if (_next is not null && _next.Time <= earliest)
        {
            return;
        }

        _next?.Cancel();
        _next = _world.At(earliest, _name, Run);
    }

    private void Run()
    {
        _next = null;
        if (_machine.IsPaused)
        {
            _missed = true;
            return;
        }

        _woken = false;
        _running = true;
        _world.Spend(_machine.Schedule.DrawStep(_machine.Random));
        try
        {
            TimeSpan sleep = _step();
            _running = false;
            _busyUntil = _world.Now;
            PlanNext(sleep);
        }
        catch (Exception exception)
        {
            Dispose();
            _world.Note($"{_name} fails: {exception.Message}");
            _failed(exception);
        }
        finally
        {
            _running = false;
        }
    }

    private void PlanNext(TimeSpan sleep)
    {
        if (_ended)
        {
            return;
        }

        if (_woken || sleep == TimeSpan.Zero)
        {
            Plan(_busyUntil);
        }
        else if (sleep != Timeout.InfiniteTimeSpan)
        {
            Plan(_busyUntil + (long)sleep.TotalMicroseconds + _machine.Schedule.DrawWake(_machine.Random));
        }
    }
}
