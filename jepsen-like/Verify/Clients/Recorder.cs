using Keelson.Chaos.Faults;
using Keelson.Rpc;
using Keelson.Simulation.Model;

namespace Keelson.Chaos.Clients;

/// <summary>Makes calls and records them. Every invocation and return gets a distinct time.</summary>
internal sealed class Recorder(RunClock clock)
{
    public const string NoSpace = "database space exceeded";

    /// <summary>etcd says this before it proposes a request (v3_server.go: processInternalRaftRequestOnce).</summary>
    private const string TooLarge = "etcdserver: request is too large";

    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly List<Call> _calls = [];
    private long _time;

    /// <summary>In order of invocation. Read it only after all clients have stopped.</summary>
    public IReadOnlyList<Call> Calls => _calls;

    public async Task<Call> CallAsync(MemberCalls member, Operation request, TimeSpan? timeout = null)
    {
        Call call;
        lock (_gate)
        {
            _calls.Add(call = new Call(_calls.Count + 1, Client: 0, request, Tick()) { Server = member.Name });
        }

        RpcResult<OperationResult> reply = await member.CallAsync(request, timeout ?? Timeout);
        call.EndedAt = Tick();
        if (reply.Value?.Error == EtcdError.NoSpace)
        {
            // etcd applies the write that exceeds its quota, and then reports this error (quotaApplierV3).
            (call.Outcome, call.Error) = (CallOutcome.Unknown, NoSpace);
        }
        else if (reply.IsOK)
        {
            (call.Result, call.Outcome, call.Returned) = (reply.Value, CallOutcome.Answered, call.EndedAt);
        }
        else
        {
            bool isRefused = MemberCalls.IsRefusal(reply.Status) || reply.Status.Message == TooLarge;
            call.Outcome = isRefused ? CallOutcome.Refused : CallOutcome.Unknown;
            call.Error = reply.Status.Message is { Length: > 0 } text ? text : $"{reply.Status.Code}";
        }

        return call;
    }

    private long Tick()
    {
        lock (_gate)
        {
            return _time = Math.Max(_time + 1, clock.Now.Ticks);
        }
    }
}
