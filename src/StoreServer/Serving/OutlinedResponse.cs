using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Etcd.Messages;
using Keelson.Rpc;
using Keelson.Store;
using Keelson.Store.Host.Engine;
using Keelson.Store.Host.Snapshots;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// A response that is too large to be built in memory. The request writes only its <see cref="Outline"/>, and the
/// values are read while the response is sent.
/// </summary>
internal sealed class OutlinedResponse : IDisposable
{
    private readonly ServedStore _store;
    private readonly ReadGates _gates;
    private readonly LongMessage _message;
    private readonly HistoryRead _read;

    public OutlinedResponse(ServedStore store, ReadGates gates, IBufferWriter<byte> response)
    {
        (_store, _gates) = (store, gates);
        _message = new LongMessage(response, gates);
        Engine = store.Engine;
        _read = Engine.Snapshots.BeginHistoryRead();
        Outline.GiveUpAbove(gates.ResponseBytesMax);
    }

    /// <summary>The engine that keeps its history for this response.</summary>
    public StoreEngine Engine { get; }

    /// <summary>The buffer is never released, since a write that has timed out may still fill it.</summary>
    public ProtoBuffer Outline { get; } = new() { IsOutline = true };

    public bool IsTxn { get; init; }

    /// <summary>Null, with nothing written, if the response is too large even so.</summary>
    /// <param name="admission">The memory for the whole response, which is given back unless it is needed.</param>
    public async ValueTask<RpcStatus?> SendAsync(RpcCall call, AnswerHeader header, IDisposable admission)
    {
        if (Outline.IsOverflown)
        {
            return null;
        }

        // A write may have gone to the engine that has replaced this one.
        if (!ReferenceEquals(Engine, _store.Engine))
        {
            return EtcdErrors.ServerStopped;
        }

        OutlineReader reader = _read.Open(Outline, IsTxn);
        var head = new ArrayBufferWriter<byte>();
        ResponseWriter.Header(head, header);
        if (!_message.TryBegin(head.WrittenSpan, reader.Bytes))
        {
            return null;
        }

        long held = Outline.Length;
        _gates.Responses.Take(held);
        try
        {
            if (_message.IsStreamed)
            {
                admission.Dispose();
            }

            CancellationToken gone = call.CancellationToken;
            await _message.WriteAsync(_gates.InTurnsAsync(_read.PartsOf(reader.Read), call.Peer, gone), gone);
            return RpcStatus.OK;
        }
        catch (StoreException exception)
        {
            // "Compacted" would say that a write has not taken place.
            return exception.Error == StoreError.Compacted ? EtcdErrors.RequestTimedOut : EtcdErrors.ServerStopped;
        }
        finally
        {
            _gates.Responses.GiveBack(held);
        }
    }

    public void Dispose() => _read.Dispose();
}
