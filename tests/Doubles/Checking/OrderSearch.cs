namespace Keelson.Simulation.Checking;

/// <summary>
/// Searches for a linearization of a small history: depth first over the calls that no other call precedes, with
/// memoization of dead ends (Wing and Gong, "Testing and Verifying Concurrent Objects", 1993; Lowe, "Testing for
/// Linearizability", 2017). Uses no revisions.
/// </summary>
/// <typeparam name="TState">State of the sequential object; immutable.</typeparam>
/// <param name="Step">Returns the state after a call; null if the result is impossible in this state.</param>
/// <param name="KeyOf">Returns equal keys for equivalent states.</param>
internal sealed record OrderSearch<TState>(Func<TState, Call, TState?> Step, Func<TState, string> KeyOf)
    where TState : class
{
    /// <summary>The set of completed calls is a 64-bit mask.</summary>
    public const int CallsMax = 63;

    /// <summary>True if some order explains all results.</summary>
    public bool IsLinearizable(TState initial, IReadOnlyList<Call> history)
    {
        List<Call> calls = [.. history.Where(call => call.Outcome != CallOutcome.Refused)];
        ArgumentOutOfRangeException.ThrowIfGreaterThan(calls.Count, CallsMax, nameof(history));
        var dead = new HashSet<(ulong Done, string State)>();
        return Search(calls, initial, 0, dead);
    }

    private bool Search(List<Call> calls, TState state, ulong done, HashSet<(ulong Done, string State)> dead)
    {
        if (calls.Select((call, index) => (call, index))
            .All(each => IsDone(done, each.index) || MayBeOmitted(each.call)))
        {
            return true;
        }

        if (!dead.Add((done, KeyOf(state))))
        {
            return false;
        }

        long firstEnd = calls.Where((_, index) => !IsDone(done, index)).Min(call => call.Returned);
        for (int index = 0; index < calls.Count; index++)
        {
            bool mayBeNext = !IsDone(done, index) && calls[index].Invoked < firstEnd;
            if (mayBeNext && Step(state, calls[index]) is { } next
                && Search(calls, next, done | (1UL << index), dead))
            {
                return true;
            }
        }

        return false;
    }

    private static bool IsDone(ulong done, int index) => ((done >> index) & 1) != 0;

    private static bool MayBeOmitted(Call call) => call.Outcome == CallOutcome.Unknown;
}
