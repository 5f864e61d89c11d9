using Keelson.Base.Codec;
using Keelson.Simulation.Checking;
using Keelson.Simulation.World;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Proposals;
using Operation = Keelson.Simulation.Model.Operation;
using OperationResult = Keelson.Simulation.Model.OperationResult;

namespace Keelson.Simulation.OneNode;

/// <summary>
/// A client that makes one call after another, with pauses. It never repeats a write; the outcome of a call without a
/// response stays unknown.
/// </summary>
internal class NodeClient
{
    private const int TimeoutMillisecondsMax = 20_000;

    private readonly SimulatedWorld _world;
    private readonly ClientLoad _load;
    private readonly SeededRandom _random;
    private readonly int _number;
    private StoreNode _node;
    private Call? _waiting;
    private ValueTask<StoreError> _permission;
    private ValueTask<RequestOutcome> _outcome;
    private bool _isReading;
    private bool _isRead;
    private ProtoBuffer _response = new();

    public NodeClient(SimulatedWorld world, StoreNode node, ClientLoad load, int number)
    {
        _world = world;
        _node = node;
        _load = load;
        _number = number;
        _random = world.RandomOf($"client {number}");
        PlanNext();
    }

    /// <summary>A call is in progress.</summary>
    public bool IsWaiting => _waiting is not null;

    protected CallHistory History => _load.History;

    /// <summary>The node of the present call.</summary>
    protected StoreNode Node => _node;

    protected SeededRandom Random => _random;

    /// <summary>Makes a call immediately, beside the load.</summary>
    public Call CallNow(Operation request, StoreNode? node = null)
    {
        _node = node ?? _node;
        Call call = History.Invoke(_number, request);
        Run(call);
        return call;
    }

    /// <summary>Checks for a response; called after every event.</summary>
    public void Observe()
    {
        if (_waiting is not { } call || IsPaused)
        {
            return;
        }

        if (_isReading)
        {
            if (_permission.IsCompleted)
            {
                _isReading = false;
                RunRead(call, TakePermission());
            }
        }
        else if (!_isRead && _outcome.IsCompleted)
        {
            Finish(call);
        }
    }

    /// <summary>The process has ended, so the call will not be answered.</summary>
    public void Lose(StoreNode node)
    {
        if (_waiting is not null && node == _node)
        {
            _waiting = null;
            _isReading = false;
            PlanNext();
        }
    }

    /// <summary>Selects the node for the next call.</summary>
    protected virtual StoreNode Choose() => _node;

    /// <summary>
    /// Completes when the node may answer a linearizable read; immediately for a store without a cluster.
    /// </summary>
    protected virtual ValueTask<StoreError> MayRead(Operation request) => new(StoreError.None);

    /// <summary>Reads the published state; overridden by planted faults.</summary>
    protected virtual OperationResult Read(StoreEngine engine, Operation request) => EngineCalls.Read(engine, request);

    /// <summary>Proposes a write.</summary>
    protected virtual ValueTask<RequestOutcome> Propose(StoreEngine engine, Call call, ProtoBuffer response)
    {
        // After the faults have ended, a member that has to catch up may take long.
        long milliseconds = _load.IsOver ? TimeoutMillisecondsMax : 1 + _random.Below(TimeoutMillisecondsMax);
        var timeout = new ProposalTimeout(milliseconds, CancellationToken.None);
        return engine.ProposeAsync(
            EngineCalls.KindOf(call.Request),
            EngineCalls.Encode(engine, call),
            response,
            ContinuesOn.ApplyThread,
            timeout);
    }

    private bool IsPaused => _node.Machine?.IsPaused ?? true;

    private void PlanNext() => _world.After(_load.ThinkTime.Draw(_random), "client", () =>
    {
        if (_load.IsOver || _waiting is not null)
        {
            return;
        }

        _node = Choose();
        if (_node.Engine is null || IsPaused)
        {
            PlanNext();
            return;
        }

        CallNow(_load.Next());
    });

    private void Run(Call call)
    {
        _waiting = call;
        // Computed once, because it requires encoding a transaction.
        _isRead = EngineCalls.IsRead(call.Request);
        if (_isRead)
        {
            _isReading = true;
            Await(MayRead(call.Request));
            Observe();
            return;
        }

        // The buffer of a call that timed out may still be written to.
        _response = new ProtoBuffer();
        try
        {
            Await(Propose(_node.Engine!, call, _response));
        }
        catch (Exception exception) when (_node.MayThrow(exception))
        {
            // The data that a transaction compares may be damaged.
            Await(ValueTask.FromException<RequestOutcome>(exception));
        }

        Observe();
    }

    /// <summary>Polled after every event instead of awaited: a continuation could run on another thread.</summary>
    private void Await(ValueTask<RequestOutcome> outcome) => _outcome = outcome;

    private void Await(ValueTask<StoreError> permission) => _permission = permission;

    private StoreError TakePermission() => _permission.GetAwaiter().GetResult();

    private void RunRead(Call call, StoreError error)
    {
        OperationResult? result = null;
        try
        {
            result = error == StoreError.None ? Read(_node.Engine!, call.Request) : null;
        }
        catch (Exception exception) when (_node.MayThrow(exception))
        {
            _node.Engine!.Damage.Report(exception);
            _world.Note($"read fails: {exception.Message}");
        }

        // Disk reads take virtual time, and the response comes after it.
        _world.After(1, "answer to a read", () =>
        {
            if (_waiting != call)
            {
                return;
            }

            _waiting = null;
            if (result is not null)
            {
                History.Respond(call, result);
            }

            PlanNext();
        });
    }

    private void Finish(Call call)
    {
        _waiting = null;
        try
        {
            Finish(call, _outcome.GetAwaiter().GetResult());
        }
        catch (Exception exception) when (exception is StoreException || _node.MayThrow(exception))
        {
            _world.Note($"client {_number} is told: {exception.Message}");
        }

        PlanNext();
    }

    private void Finish(Call call, RequestOutcome outcome)
    {
        _world.Note($"client {_number} {outcome.Error}", outcome.Revision.Value);
        switch (outcome.Error)
        {
            case StoreError.TimedOut or StoreError.Canceled:
                break;
            case StoreError.TooManyRequests or StoreError.Stopped:
                History.Refuse(call);
                break;
            case StoreError.NoSpace when outcome.Term.Value == 0 || !_node.Recorder.Holds(call.Number):
                History.Refuse(call);
                break;
            default:
                History.Respond(
                    call, EngineCalls.ResultOf(call.Request, outcome.Error, _response, outcome.Revision));
                break;
        }
    }
}
