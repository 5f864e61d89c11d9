using System.Runtime.CompilerServices;

namespace Keelson.Scheduler.Devices;

/// <summary>
/// Bounds the search for one pod's devices. It counts steps where upstream counts seconds, so that a busy machine
/// changes no decision.
/// </summary>
internal sealed class SearchBudget
{
    /// <summary>A step is a comparison of two devices, or a unit of CEL's cost.</summary>
    private const long PerNode = 2_000_000;

    private const long PerPod = 10 * PerNode;

    /// <summary>Enough for an ordinary claim, so that a few hard nodes do not hide the easy ones.</summary>
    private const long PerNodeMin = 20_000;

    private long _limit;

    public long Spent { get; private set; }

    /// <summary>The search on this node has to be given up.</summary>
    public bool IsExhausted => Spent > _limit;

    public void BeginNode() => _limit = Spent + Math.Clamp(PerPod - Spent, PerNodeMin, PerNode);

    /// <returns>False if the search has to be given up.</returns>
    public bool Spend(long steps)
    {
        Spent += steps;
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack())
        {
            _limit = -1;
        }

        return !IsExhausted;
    }
}
