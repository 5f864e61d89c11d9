using System.Text;
using Keelson.Base.Codec;

namespace Keelson.Simulation.World;

/// <summary>
/// The simulation: a single thread that executes events by virtual time, and by order of planning if their times are
/// equal. The seed determines everything.
/// </summary>
/// <remarks>
/// Guarantees: virtual time never decreases, and the same seed and code give the same events and <see cref="Trace"/>. A
/// piece of work takes only the virtual time that it spends (<see cref="Spend"/>). This advances <see cref="Now"/> for
/// the work itself and for what it plans, while its effects on memory are visible immediately.
/// </remarks>
internal sealed class SimulatedWorld(ulong seed)
{
    private const int JournalEventsMax = 400;

    private readonly PriorityQueue<WorldEvent, (long Time, long Sequence)> _events = new();
    private readonly Queue<(long Time, string What, object? Detail)> _journal = new();
    private long _started;
    private long _planned;
    private long _spent;

    public ulong Seed { get; } = seed;

    /// <summary>Microseconds since the beginning, including the time that the present work has spent.</summary>
    public long Now => _started + _spent;

    /// <summary>
    /// When the present work began. Clocks show this time: its effects on memory and disk exist from then on, and with
    /// <see cref="Now"/> a crash could leave data from the future.
    /// </summary>
    public long StepStart => _started;

    /// <summary>Number of events. It orders the observations of clients, since no two events happen at once.</summary>
    public long Count { get; private set; }

    public TraceHash Trace { get; } = new();

    /// <summary>The last events, one per line, for the report of a failed seed.</summary>
    public string Journal =>
        string.Join('\n', _journal.Select(each => $"{each.Time,12} {each.What} {each.Detail}"));

    /// <summary>
    /// A separate generator for each concern, so that an additional draw in one does not affect the others.
    /// </summary>
    public SeededRandom RandomOf(string concern) => new(Hash64.Compute(Encoding.UTF8.GetBytes(concern), Seed));

    /// <summary>Plans an event; a time in the past means now.</summary>
    public WorldEvent At(long time, string what, Action action)
    {
        var planned = new WorldEvent(Math.Max(time, Now), what, action);
        _events.Enqueue(planned, (planned.Time, ++_planned));
        return planned;
    }

    /// <summary>Plans an event relative to now.</summary>
    public WorldEvent After(long microseconds, string what, Action action) => At(Now + microseconds, what, action);

    /// <summary>The present work takes this much time.</summary>
    public void Spend(long microseconds)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(microseconds);
        _spent += microseconds;
    }

    /// <summary>Executes some work and returns the time that it spent.</summary>
    public long Measure(Action work)
    {
        long before = _spent;
        work();
        return _spent - before;
    }

    /// <summary>Adds a fact to journal and trace.</summary>
    public void Note(string what)
    {
        Trace.Fold(what);
        Remember(what, null);
    }

    /// <summary>The same with a number that influences the run.</summary>
    public void Note(string what, long number)
    {
        Trace.Fold(what);
        Trace.Fold(number);
        Remember(what, number);
    }

    /// <summary>Executes the next event; false if none is planned up to <paramref name="until"/>.</summary>
    public bool Step(long until = long.MaxValue)
    {
        while (_events.TryPeek(out WorldEvent? next, out (long Time, long Sequence) place) && place.Time <= until)
        {
            _events.Dequeue();
            if (!next.IsCanceled)
            {
                Execute(next);
                return true;
            }
        }

        return false;
    }

    /// <summary>Executes all events up to a time, which becomes the present one.</summary>
    public void RunUntil(long time)
    {
        while (Step(time))
        {
        }

        _started = Math.Max(_started, time);
    }

    private void Execute(WorldEvent next)
    {
        _started = Math.Max(_started, next.Time);
        Count++;
        Trace.Fold(_started);
        Note(next.What);
        try
        {
            next.Run();
        }
        finally
        {
            // The actor is busy for the time that it spent, while the world continues.
            _spent = 0;
        }
    }

    /// <summary>Adds details for readers of the journal; the trace has the event already.</summary>
    public void Describe(string what, object detail) => Remember(what, detail);

    private void Remember(string what, object? detail)
    {
        _journal.Enqueue((Now, what, detail));
        if (_journal.Count > JournalEventsMax)
        {
            _journal.Dequeue();
        }
    }
}
