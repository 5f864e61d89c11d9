using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Counts the memory that a connection and its streams hold until the client has read it. Any thread.
/// </summary>
internal sealed class ConnectionMemory(
    BlockPool blocks, IConnectionObserver? observer, StuckClients? stuck = null)
    : MemoryPool<byte>, IMemoryPoolFeature
{
    /// <summary>
    /// The estimated memory of a call until its response is sent, in addition to blocks: a stream with its objects,
    /// and the overhead of the heap while thousands of calls come and go.
    /// </summary>
    public const long CallBytes = 8 << 10;

    /// <summary>A connection with fewer unsent bytes is never closed as stuck.</summary>
    private const long StuckBytesMin = 128 << 10;

    /// <summary>A connection with fewer concurrent calls cannot be the one that fills the memory.</summary>
    private const int FloodCallsMin = 256;

    /// <summary>
    /// Calls are counted in groups of this size, so that a few concurrent calls cost next to nothing.
    /// </summary>
    private const int CallsPerGroup = 16;

    private long _bytes;
    private int _calls;
    private long _movedAt;
    private int _isEnded;

    /// <summary>The connection that holds the memory.</summary>
    public ConnectionContext? Connection { get; set; }

    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>The number of calls without a response, or with one that is not sent yet.</summary>
    public int Calls => Volatile.Read(ref _calls);

    /// <summary>Whether the connection is being closed, so that its memory will be free soon.</summary>
    public bool IsEnded => Volatile.Read(ref _isEnded) == 1;

    public override int MaxBufferSize => blocks.MaxBufferSize;

    MemoryPool<byte> IMemoryPoolFeature.MemoryPool => this;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        IMemoryOwner<byte> block = blocks.Rent(minBufferSize, this);
        Add(BlockPool.BlockBytes);
        stuck?.CloseBusiestIfFull();
        return block;
    }

    /// <summary>Called when a block was returned.</summary>
    public void Returned() => Remove(BlockPool.BlockBytes);

    /// <summary>Counts an array that is used instead of blocks.</summary>
    public void HoldArray(int bytes)
    {
        Add(bytes);
        blocks.Count(bytes);
        stuck?.CloseBusiestIfFull();
    }

    /// <summary>Called when such an array is no longer used.</summary>
    public void FreeArray(int bytes)
    {
        Remove(bytes);
        blocks.Uncount(bytes);
    }

    /// <summary>Called when a call begins.</summary>
    public void EnterCall()
    {
        if (Interlocked.Increment(ref _calls) % CallsPerGroup == 0)
        {
            Hold(CallsPerGroup * CallBytes);
        }
    }

    /// <summary>Called when the response to a call was sent.</summary>
    public void LeaveCall()
    {
        if ((Interlocked.Decrement(ref _calls) + 1) % CallsPerGroup == 0)
        {
            Free(CallsPerGroup * CallBytes);
        }
    }

    /// <summary>Counts bytes outside of blocks that wait to be sent.</summary>
    public void Hold(long bytes)
    {
        Add(bytes);
        blocks.Responses.Take(bytes);
        stuck?.CloseBusiestIfFull();
    }

    /// <summary>Called when such bytes were sent, or never will be.</summary>
    public void Free(long bytes)
    {
        Remove(bytes);
        blocks.Responses.GiveBack(bytes);
    }

    /// <summary>
    /// Closes the connection if much is waiting for the client and it has read nothing for this long.
    /// </summary>
    public void EndIfStuck(int stuckMilliseconds)
    {
        if (Bytes >= StuckBytesMin
            && Environment.TickCount64 - Volatile.Read(ref _movedAt) >= stuckMilliseconds)
        {
            End();
        }
    }

    /// <summary>
    /// Closes the connection if very many calls are in progress on it, however fast its client reads.
    /// </summary>
    public void EndIfFlooded()
    {
        if (Calls >= FloodCallsMin)
        {
            End();
        }
    }

    protected override void Dispose(bool disposing)
    {
    }

    private void End()
    {
        if (Interlocked.Exchange(ref _isEnded, 1) == 0)
        {
            observer?.Stuck($"{Connection?.RemoteEndPoint}");
            Connection?.Abort(
                new ConnectionAbortedException("the client does not read, and others need the memory"));
        }
    }

    private void Add(long bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) == bytes)
        {
            Volatile.Write(ref _movedAt, Environment.TickCount64);
        }
    }

    private void Remove(long bytes)
    {
        Interlocked.Add(ref _bytes, -bytes);
        Volatile.Write(ref _movedAt, Environment.TickCount64);
    }
}
