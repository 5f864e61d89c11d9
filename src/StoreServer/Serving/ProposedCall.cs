using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Threading.Tasks.Sources;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Replication;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// A call whose request was proposed: waits for the outcome and writes the response. Pooled: with many puts in flight
/// the runtime's own pool of async state machines, one per method and thread, is empty, and two such methods were half
/// of a put's allocations.
/// </summary>
internal sealed class ProposedCall : IValueTaskSource<RpcStatus>
{
    private readonly ServedStore _store;
    private readonly ProposedCalls _pool;
    private readonly Action _end;
    private ManualResetValueTaskSourceCore<RpcStatus> _source;
    private ValueTaskAwaiter<RequestOutcome> _outcome;
    private RpcCall? _call;
    private IBufferWriter<byte>? _response;
    private RequestKind _kind;

    public ProposedCall(ServedStore store, ProposedCalls pool)
    {
        _store = store;
        _pool = pool;
        _end = End;
    }

    /// <summary>Where apply writes the response's body.</summary>
    public ProtoBuffer Body { get; private set; } = new();

    /// <summary>Proposes an admitted request; completes when header and body of its response are written.</summary>
    [SuppressMessage("Reliability", "CA2012", Justification = "The outcome's awaiter is kept for its one end.")]
    public ValueTask<RpcStatus> Begin(
        RpcCall call, RequestKind kind, ReadOnlyMemory<byte> request, IBufferWriter<byte> response)
    {
        _call = call;
        _kind = kind;
        _response = response;
        _source.Reset();
        short version = _source.Version;
        _store.Metrics.ProposalStarted();
        ProposalTimeout timeout = _store.TimeoutOf(call);
        _outcome = _store.ProposeNow(call, kind, request, Body, timeout).GetAwaiter();
        if (_outcome.IsCompleted)
        {
            End();
        }
        else
        {
            _outcome.UnsafeOnCompleted(_end);
        }

        return new ValueTask<RpcStatus>(this, version);
    }

    public RpcStatus GetResult(short token)
    {
        try
        {
            return _source.GetResult(token);
        }
        finally
        {
            _call = null;
            _response = null;
            _pool.Return(this);
        }
    }

    public ValueTaskSourceStatus GetStatus(short token) => _source.GetStatus(token);

    public void OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);

    private void End()
    {
        RpcStatus status;
        try
        {
            status = Respond(_store.EndOf(_outcome, _kind));
        }
        catch (Exception exception)
        {
            _source.SetException(exception);
            return;
        }

        _source.SetResult(status);
    }

    private RpcStatus Respond(in RequestOutcome outcome)
    {
        if (outcome.Error == StoreError.None)
        {
            ServedStore.Respond(_response!, _store.Header(outcome.Revision, outcome.Term), Body.Written);
            return RpcStatus.OK;
        }

        if (outcome.Error == StoreError.AnswerTooLarge)
        {
            return _store.Errors.Refuse(_call!, ErrorStatus.Of(outcome.Error));
        }

        if (outcome.Error is StoreError.TimedOut or StoreError.Canceled)
        {
            // The request may still be applied, and write into the old buffer.
            Body = new ProtoBuffer();
        }

        // etcd reports an exceeded deadline as a timeout (etcd 3.5, v3_server.go: parseProposeCtxErr).
        bool isDeadline =
            outcome.Error == StoreError.Canceled && _call!.CancellationStatus == RpcStatus.DeadlineExceeded;
        return isDeadline ? EtcdErrors.RequestTimedOut : ErrorStatus.Of(outcome.Error, _kind, _store.Replica);
    }
}
