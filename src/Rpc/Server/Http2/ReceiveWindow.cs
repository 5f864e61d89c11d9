namespace Keelson.Rpc.Server.Http2;

/// <summary>
/// How much a client may send before the next WINDOW_UPDATE (RFC 9113, section 5.2). The connection counts received
/// bytes; any thread counts read bytes.
/// </summary>
internal sealed class ReceiveWindow(int size)
{
    private long _received;
    private long _announced;
    private int _read;

    /// <summary>False if the client has sent more than it may.</summary>
    public bool TryReceive(int count)
    {
        _received += count;
        return _received - Volatile.Read(ref _announced) <= size;
    }

    /// <summary>Counts bytes that were read. Returns how many to announce now: none, or half of the window.</summary>
    public int Read(int count)
    {
        int read = Interlocked.Add(ref _read, count);
        if (read < size / 2 || Interlocked.CompareExchange(ref _read, 0, read) != read)
        {
            return 0;
        }

        Interlocked.Add(ref _announced, read);
        return read;
    }

    public void Clear()
    {
        _received = _announced = 0;
        _read = 0;
    }
}
