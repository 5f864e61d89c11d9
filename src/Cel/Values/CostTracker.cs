using System.Runtime.CompilerServices;

namespace Keelson.Cel.Values;

/// <summary>
/// Counts what one evaluation uses, and stops it at a limit. Cost is Kubernetes' measure, and it misses much: lists
/// that contain the same list twice, fifty levels deep, have a low cost to build and to compare. So work is counted
/// too, in units of a few nanoseconds or four bytes of memory.
/// </summary>
internal sealed class CostTracker(long costMax, long workMax)
{
    private const int CharactersPerUnit = 32;

    /// <summary>Eight megabytes; rules that people write need kilobytes.</summary>
    private const long HeavyUnits = 2 << 20;

    /// <summary>Evaluations that allocate much run one at a time, or their memory would add up without bound.</summary>
    private static readonly Lock HeavyLock = new();

    /// <summary>The part of the work that was memory allocation.</summary>
    public long Allocated { get; private set; }

    public long Cost { get; private set; }

    public long WorkLeft { get; private set; } = workMax;

    /// <exception cref="EvaluationStoppedException">The cost is above the limit.</exception>
    public void Charge(long cost)
    {
        Cost += cost;
        if (Cost > costMax)
        {
            throw new EvaluationStoppedException();
        }
    }

    /// <exception cref="EvaluationStoppedException">The work is above the limit.</exception>
    public void Work(long units)
    {
        WorkLeft = Math.Max(WorkLeft - units, -1);
        if (WorkLeft < 0)
        {
            throw new EvaluationStoppedException();
        }
    }

    public void Read(long characters) => Work(characters / CharactersPerUnit);

    /// <summary>Call before allocating a string.</summary>
    public void AllocateText(long characters) => Allocate(characters / 2);

    /// <summary>Call before allocating a list of existing values.</summary>
    public void AllocateItems(long count) => Allocate(count * 2);

    /// <summary>Call before allocating a list of new values.</summary>
    public void AllocateValues(long count) => Allocate(Math.Min(count, int.MaxValue) * 16);

    /// <summary>Call before recursing into a part of a value.</summary>
    public void Descend() => Work(RuntimeHelpers.TryEnsureSufficientExecutionStack() ? 4 : long.MaxValue / 2);

    /// <summary>
    /// Must be called after an evaluation that may allocate much, on the same thread, to release the lock.
    /// </summary>
    public void End()
    {
        if (Allocated > HeavyUnits)
        {
            HeavyLock.Exit();
        }
    }

    private void Allocate(long units)
    {
        Work(units);
        if (Allocated <= HeavyUnits && Allocated + units > HeavyUnits)
        {
            HeavyLock.Enter();
        }

        Allocated += units;
    }
}
