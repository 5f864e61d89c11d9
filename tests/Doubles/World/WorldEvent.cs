namespace Keelson.Simulation.World;

/// <summary>An event at a certain time, which can be cancelled before.</summary>
internal sealed class WorldEvent(long time, string what, Action action)
{
    /// <summary>Virtual time in microseconds.</summary>
    public long Time { get; } = time;

    /// <summary>Name in journal and trace.</summary>
    public string What { get; } = what;

    public bool IsCanceled { get; private set; }

    public void Cancel() => IsCanceled = true;

    public void Run() => action();
}
