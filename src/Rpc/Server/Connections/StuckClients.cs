using Keelson.Base.Tasks;

namespace Keelson.Rpc.Server.Connections;

/// <summary>
/// Closes connections of clients that do not read their responses. A slow client is fine while there is enough memory.
/// When other requests wait for memory, a client that has read nothing for ten seconds loses its connection. When too
/// many wait, the connection with very many pending calls is closed immediately: a client that sends calls without
/// reading can fill gigabytes in ten seconds.
/// </summary>
internal sealed class StuckClients : IDisposable
{
    private const int StuckMilliseconds = 10_000;

    private const int CheckMilliseconds = 5;

    /// <summary>A connection is busy if its calls take this fraction of the memory for responses.</summary>
    private const int BusyDivisor = 16;

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly HttpServerOptions _options;
    private readonly ConnectionGate _connections;
    private readonly ITimer _timer;
    private long _checkedAt;
    private int _isChecking;

    public StuckClients(HttpServerOptions options, ConnectionGate connections)
    {
        _options = options;
        _connections = connections;
        _timer = options.Time.WithAlignedTicks().CreateTimer(_ => CloseStuck(), null, CheckInterval, CheckInterval);
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>
    /// If too much is unsent, closes the connection with the most calls. This runs on the caller's thread, because work
    /// for another thread could queue behind thousands of calls. Only one thread does it at a time, because callers
    /// hold locks of connections.
    /// </summary>
    public void CloseBusiestIfFull()
    {
        AdmissionGate responses = _options.UnsentAnswers;
        if (responses.Free < 0
            && Environment.TickCount64 - Volatile.Read(ref _checkedAt) >= CheckMilliseconds
            && Interlocked.Exchange(ref _isChecking, 1) == 0)
        {
            CloseBusiest(responses);
            Volatile.Write(ref _checkedAt, Environment.TickCount64);
            Volatile.Write(ref _isChecking, 0);
        }
    }

    private void CloseBusiest(AdmissionGate responses)
    {
        ConnectionMemory[] open = [.. _connections.Open];
        // A closed connection needs some time to give its memory back.
        long leaving = open.Where(static memory => memory.IsEnded).Sum(static memory => memory.Bytes);
        long missing = -responses.Free - Math.Min(leaving, responses.Capacity / 2);
        ConnectionMemory? busiest =
            open.Where(static memory => !memory.IsEnded).MaxBy(static memory => memory.Calls);
        // The memory may be full of long responses. A few hundred calls are then no reason to close a connection.
        long share = missing < responses.Capacity / 2 ? responses.Capacity / BusyDivisor : 0;
        if (missing > 0 && busiest is not null && busiest.Calls * ConnectionMemory.CallBytes >= share)
        {
            busiest.EndIfFlooded();
        }
    }

    private void CloseStuck()
    {
        if (_options.UnsentAnswers is { Free: > 0, Waiting: 0 })
        {
            return;
        }

        foreach (ConnectionMemory memory in _connections.Open)
        {
            memory.EndIfStuck(StuckMilliseconds);
        }
    }
}
