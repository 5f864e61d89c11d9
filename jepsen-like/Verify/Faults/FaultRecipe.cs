namespace Keelson.Chaos.Faults;

/// <summary>Whom a fault hits.</summary>
internal enum Aim
{
    Leader,
    Follower,

    /// <summary>More than half of the members, and sometimes all.</summary>
    Majority,
}

/// <summary>A kind of fault that a target offers.</summary>
/// <param name="RunAsync">Causes the fault and ends it, even if the run is stopped. Returns a remark.</param>
internal sealed record FaultRecipe(string Name, Func<Strike, CancellationToken, Task<string>> RunAsync)
{
    /// <summary>Whether it may hit several members, or a cluster that has not yet recovered.</summary>
    public bool MayOverlap { get; init; }

    /// <summary>Whether it drops unsynced writes. Aimed at a majority, it then hits all members.</summary>
    public bool CutsPower { get; init; }

    /// <summary>Runs before the victim is chosen, and is not timed.</summary>
    public Func<Task> PrepareAsync { get; init; } = static () => Task.CompletedTask;
}

/// <param name="Members">The positions of those that are hit.</param>
/// <param name="Other">A follower besides them, if there is one.</param>
internal sealed record Strike(int[] Members, int Other, TimeSpan Length, Random Random);
