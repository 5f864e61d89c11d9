using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using Keelson.Rpc.Reservations;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// The input of an HTTP/1.1 connection. What its reader has examined but not consumed, such as long headers, is not
/// limited by the pipe, and so counts as the memory of the request.
/// </summary>
internal sealed class CountedInput(PipeReader inner, RequestShare share) : PipeReader
{
    /// <summary>The memory is counted in steps of this size. It is more than a connection reads ahead.</summary>
    public const int StepBytes = 32 << 10;

    private readonly Lock _lock = new();
    private ReadOnlySequence<byte> _lent;
    private long _bytes;

    /// <summary>Counts bytes that were read from the connection. False if no more may be read for now.</summary>
    public bool TryAdd(long count)
    {
        lock (_lock)
        {
            _bytes += count;
            return share.TryBuffer(_bytes / StepBytes * StepBytes);
        }
    }

    public override bool TryRead(out ReadResult result)
    {
        bool isReady = inner.TryRead(out result);
        _lent = result.Buffer;
        return isReady;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        ReadResult result = await inner.ReadAsync(cancellationToken);
        _lent = result.Buffer;
        return result;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        long count = _lent.IsEmpty || consumed.GetObject() is null ? 0 : _lent.Slice(_lent.Start, consumed).Length;
        _lent = default;
        inner.AdvanceTo(consumed, examined);
        TryAdd(-count);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);
}
