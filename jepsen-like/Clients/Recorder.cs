using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>
/// Records requests and their results. Time is a counter, so that every invocation and return has a distinct time.
/// </summary>
internal sealed class Recorder
{
    private readonly Lock _gate = new();
    private readonly List<Call> _calls = [];
    private long _logicalTime;

    /// <summary>In order of invocation. Read it only after all clients have stopped.</summary>
    public IReadOnlyList<Call> Calls => _calls;

    public Call Begin(int client, Operation request)
    {
        lock (_gate)
        {
            var call = new Call(_calls.Count + 1, client, request, ++_logicalTime);
            _calls.Add(call);
            return call;
        }
    }

    public void Complete(Call call, OperationResult result)
    {
        lock (_gate)
        {
            call.Result = result;
            call.Outcome = CallOutcome.Answered;
            call.Returned = ++_logicalTime;
        }
    }
}
