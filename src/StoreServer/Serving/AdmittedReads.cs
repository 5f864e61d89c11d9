using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Serving;

/// <summary>
/// Reads that may have large responses. Each is measured, waits for memory for its response, and then waits for a slot
/// to run in.
/// </summary>
internal sealed class AdmittedReads(ReadGates gates)
{
    /// <param name="keys">How many keys the read visits, as far as is known.</param>
    /// <param name="measure">The size of the response, or why there will be none.</param>
    /// <param name="read">Writes the response; null if that exceeds <see cref="ReadGates.ResponseBytesMax"/>.</param>
    public async ValueTask<RpcStatus> ReadAsync(
        RpcCall call, long keys, Func<(RpcStatus Status, ResponseSize Size)> measure, Func<RpcStatus?> read)
    {
        // Not on the thread of the connection, whose other calls would wait.
        await Task.Yield();
        // A client that has given up retries, so this read would be wasted.
        call.CancellationToken.ThrowIfCancellationRequested();
        (RpcStatus status, ResponseSize size) = await MeasureAsync(call, keys, measure);
        if (!status.IsOK)
        {
            return status;
        }

        if (size.IsExact && size.Bytes > gates.ResponseBytesMax)
        {
            return size.IsTooLarge ? RpcStatus.MessageTooLarge(size.Bytes) : TooLarge();
        }

        using IDisposable? memory = await gates.EnterWideAsync(size, call.CancellationToken);
        using IDisposable? turn = memory is null
            ? null
            : await gates.EnterLongAsync(call.Peer, keys, call.CancellationToken);
        call.CancellationToken.ThrowIfCancellationRequested();
        return turn is null ? EtcdErrors.TooManyRequests : Read(read);
    }

    private RpcStatus Read(Func<RpcStatus?> read)
    {
        try
        {
            return read() ?? TooLarge();
        }
        catch (MessageTooLargeException exception)
        {
            return RpcStatus.MessageTooLarge(exception.Bytes);
        }
        catch (OutOfMemoryException)
        {
            // A small heap may have no room for one large array, which harms nothing else.
            return TooLarge();
        }
    }

    private RpcStatus TooLarge() => new(
        StatusCode.ResourceExhausted,
        "the range is too large for this member's memory, which allows responses of up to "
        + FormattableString.Invariant($"{gates.ResponseBytesMax >> 20} MiB, and less if they are sorted: ")
        + "read it in pages, with a limit");

    private async ValueTask<(RpcStatus Status, ResponseSize Size)> MeasureAsync(
        RpcCall call, long keys, Func<(RpcStatus Status, ResponseSize Size)> measure)
    {
        using IDisposable? turn = await gates.EnterLongAsync(call.Peer, keys, call.CancellationToken);
        return turn is null ? (EtcdErrors.TooManyRequests, ResponseSize.Nothing) : measure();
    }
}
