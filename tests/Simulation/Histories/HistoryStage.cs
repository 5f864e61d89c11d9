using Keelson.Simulation.World;

namespace Keelson.Simulation.Histories;

/// <summary>The world of one history: its machines, its writer, and the journal of what happened.</summary>
internal sealed class HistoryStage
{
    public const int Second = 1_000_000;

    private const int JournalLinesMax = 2000;

    private readonly Queue<string> _journal = new();
    private readonly SeededRandom _network;
    private readonly Distribution _delay;
    private string? _violation;

    public HistoryStage(ulong seed, HistoryCanary canary)
    {
        World = new SimulatedWorld(seed);
        Canary = canary;
        Random = World.RandomOf("operator");
        _network = World.RandomOf("network");
        _delay = new Distribution(50, 100 + _network.Below(_network.Below(3) == 0 ? 20_000 : 1000));
        Writes = new HistoryWrites(this);
    }

    public SimulatedWorld World { get; }

    public HistoryCanary Canary { get; }

    /// <summary>Draws what the operator does.</summary>
    public SeededRandom Random { get; }

    public List<HistoryMachine> Machines { get; } = [];

    public HistoryWrites Writes { get; }

    public string Journal => string.Join('\n', _journal);

    public long DrawDelay() => _delay.Draw(_network);

    public bool OneIn(int count) => Random.Below(count) == 0;

    public List<T> Shuffle<T>(IEnumerable<T> items) => [.. items.OrderBy(_ => Random.Next())];

    public T? Pick<T>(IEnumerable<T> items) => Shuffle(items).FirstOrDefault();

    public HistoryMachine AddMachine()
    {
        Machines.Add(new HistoryMachine(this, $"m{Machines.Count + 1}"));
        return Machines[^1];
    }

    public void Tell(string what)
    {
        _journal.Enqueue($"{World.Now / 1000,8} {what}");
        if (_journal.Count > JournalLinesMax)
        {
            _journal.Dequeue();
        }
    }

    /// <summary>Ends the run at its next wait, because async code would keep an exception to itself.</summary>
    public void Require(bool holds, string violation)
    {
        if (!holds)
        {
            _violation ??= violation;
        }
    }

    /// <summary>Requires that a task of a machine's process, which nobody awaits, does not fail.</summary>
    public void Watch(HistoryMachine machine, Task work)
    {
        _ = WatchAsync();

        async Task WatchAsync()
        {
            try
            {
                await work;
            }
            catch (Exception exception)
            {
                Require(machine.IsDying, $"{machine} throws {exception}");
            }
        }
    }

    /// <exception cref="BrokenPromiseException">A requirement was violated.</exception>
    public void Wait(long microseconds)
    {
        World.RunUntil(World.Now + microseconds);
        if (_violation is not null)
        {
            throw new BrokenPromiseException(_violation);
        }
    }

    /// <summary>Waits until nothing is wrong, which may take a minute.</summary>
    /// <param name="findFault">Returns what is still wrong, or null.</param>
    public void Await(Func<string?> findFault)
    {
        long deadline = World.Now + (60L * Second);
        while (findFault() is { } fault)
        {
            Require(World.Now < deadline, $"after 60 s, {fault}");
            Wait(Second / 10);
        }
    }
}
