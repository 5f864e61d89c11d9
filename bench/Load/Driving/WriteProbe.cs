using System.Diagnostics;
using System.Net;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Driving;

/// <summary>
/// Puts a key every two milliseconds, round-robin over the members and without waiting for earlier puts, to measure how
/// long a cluster accepts no writes. Runs on the caller's thread.
/// </summary>
internal sealed class WriteProbe : IStreamHandler, IDisposable
{
    private const int KeysMax = 1_000;
    private const double PutsPerSecond = 500;

    // Kestrel allows 100 streams on a connection unless told otherwise.
    private const int OpenCallsMax = 90;
    private static readonly TimeSpan ResponseTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(15);

    private readonly PutWorkload _puts = new(new KeySpace(48, 256, KeysMax), KeyOrder.Random);
    private readonly byte[] _message = new byte[1_024];
    private readonly Poller _poller = new();
    private readonly List<GrpcConnection> _connections = [];
    private readonly List<Queue<int>> _streams = [];
    private readonly List<long> _begun = [];
    private Pacer _pacer;
    private int _firstCall;
    private long _accepted;
    private long _slowest;

    public WriteProbe(IEnumerable<IPEndPoint> members)
    {
        foreach (IPEndPoint member in members)
        {
            GrpcConnection connection = new(member, this);
            _poller.Watch(connection.Socket, _connections.Count);
            _connections.Add(connection);
            _streams.Add(new Queue<int>());
        }

        _pacer = StartPacer();
    }

    /// <summary>Puts that were answered with an error.</summary>
    public int Refused { get; private set; }

    /// <summary>From a moment (Stopwatch ticks) to the first acceptance of a put that begins after this call.</summary>
    public TimeSpan UntilAccepted(long moment)
    {
        _pacer = StartPacer();
        _firstCall = _begun.Count;
        _accepted = 0;
        while (_accepted == 0)
        {
            if (Stopwatch.GetElapsedTime(moment) > ResponseTimeout)
            {
                throw new TimeoutException($"no put was accepted for {ResponseTimeout.TotalSeconds:N0} s");
            }

            Put(mayCancel: true);
            Poll();
        }

        return Stopwatch.GetElapsedTime(moment, _accepted);
    }

    /// <summary>The longest time without any acceptance within a window, and how long the slowest put took.</summary>
    public (TimeSpan Pause, TimeSpan Slowest) Observe(TimeSpan window)
    {
        _pacer = StartPacer();
        _firstCall = _begun.Count;
        _slowest = 0;
        long longest = 0;
        long began = Stopwatch.GetTimestamp();
        long last = began;
        while (Stopwatch.GetElapsedTime(began) < window)
        {
            _accepted = 0;
            Put(mayCancel: false);
            Poll();
            if (_accepted != 0)
            {
                longest = Math.Max(longest, _accepted - last);
                last = _accepted;
            }
        }

        longest = Math.Max(longest, Stopwatch.GetTimestamp() - last);
        Drain();
        return (Stopwatch.GetElapsedTime(0, longest), Stopwatch.GetElapsedTime(0, _slowest));
    }

    public void Dispose()
    {
        _connections.ForEach(connection => connection.Dispose());
        _poller.Dispose();
    }

    public void OnMessage(GrpcConnection connection, int tag, ReadOnlySpan<byte> message)
    {
        if (tag >= _firstCall && _puts.Accept(0, message))
        {
            _accepted = Stopwatch.GetTimestamp();
            _slowest = Math.Max(_slowest, _accepted - _begun[tag]);
        }
    }

    public void OnEnd(GrpcConnection connection, int tag, StreamEnd end) => Refused += end.IsOK ? 0 : 1;

    private static Pacer StartPacer() => new(PutsPerSecond, Stopwatch.GetTimestamp(), Stopwatch.Frequency);

    /// <summary>Sends the next put if it is due. Old unanswered puts must not block new ones.</summary>
    private void Put(bool mayCancel)
    {
        if (!_pacer.TryTake(Stopwatch.GetTimestamp(), out _))
        {
            return;
        }

        int member = _begun.Count % _connections.Count;
        GrpcConnection connection = _connections[member];
        while (mayCancel && connection.OpenCalls >= OpenCallsMax)
        {
            connection.Cancel(_streams[member].Dequeue());
        }

        if (connection.OpenCalls < OpenCallsMax && connection.CanSend)
        {
            RpcMethod method = _puts.Next(0, _message, out int length);
            _begun.Add(Stopwatch.GetTimestamp());
            _streams[member].Enqueue(connection.Open(method, _begun.Count - 1, _message.AsSpan(0, length)));
        }
    }

    /// <summary>Puts without a response by now count as failed.</summary>
    private void Drain()
    {
        long began = Stopwatch.GetTimestamp();
        while (_connections.Exists(connection => connection.OpenCalls > 0))
        {
            if (Stopwatch.GetElapsedTime(began) > DrainTime)
            {
                _slowest = Math.Max(_slowest, Stopwatch.GetTimestamp() - began);
                return;
            }

            Poll();
        }
    }

    private void Poll()
    {
        _connections.ForEach(connection => connection.Flush());
        long left = _pacer.NextDue - Stopwatch.GetTimestamp();
        int count = _poller.Wait(left > 0 ? Stopwatch.GetElapsedTime(0, left) : TimeSpan.Zero);
        for (int index = 0; index < count; index++)
        {
            _connections[_poller.Tag(index)].Receive();
        }
    }
}
