using Keelson.Simulation.Model;
using Keelson.Simulation.World;

namespace Keelson.Simulation.Checking;

/// <summary>
/// Records calls and their results. Time is a counter, so that every invocation and every return has a distinct time.
/// </summary>
/// <param name="world">Provides virtual time for leases; may be null.</param>
internal sealed class CallHistory(SimulatedWorld? world = null)
{
    private readonly List<Call> _calls = [];
    private long _logicalTime;

    /// <summary>In order of invocation; the n-th call has the number n.</summary>
    public IReadOnlyList<Call> Calls => _calls;

    public Call Invoke(int client, Operation request)
    {
        // A client's step takes effect at its beginning, however long it takes.
        var call = new Call(_calls.Count + 1, client, request, ++_logicalTime) { BeganAt = world?.StepStart ?? 0 };
        _calls.Add(call);
        return call;
    }

    public void Respond(Call call, OperationResult result)
    {
        call.Result = result;
        End(call, CallOutcome.Answered);
    }

    public void Refuse(Call call) => End(call, CallOutcome.Refused);

    private void End(Call call, CallOutcome outcome)
    {
        if (call.Returned != Call.Never)
        {
            throw new InvalidOperationException($"{call} ends twice");
        }

        call.Returned = ++_logicalTime;
        call.Outcome = outcome;
        call.EndedAt = world?.Now ?? 0;
    }
}
