using System.Diagnostics;
using System.Net;
using Keelson.Bench.Load.Transport;
using Keelson.Bench.Load.Workloads;

namespace Keelson.Bench.Load.Driving;

/// <summary>
/// Keeps a shape's calls in flight from a dedicated thread. Connections, slots and histogram belong to that thread;
/// other threads only read the counters and set the flags.
/// </summary>
internal sealed class Driver : IStreamHandler, IDisposable
{
    // Tags of a workload's watch streams start here, above those of all slots.
    private const int WatchTag = 1 << 20;

    private static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ReadyTimeout = TimeSpan.FromSeconds(30);

    private readonly DriverOptions _options;
    private readonly IWorkload _workload;
    private readonly Poller _poller = new();
    private readonly List<GrpcConnection> _connections = [];
    private readonly List<bool> _wantsOutput = [];
    private readonly Slot[] _slots;
    private readonly Queue<int> _idle = new();
    private readonly byte[] _message;
    private readonly Thread _thread;
    private Pacer? _pacer;
    private int _busy;
    private long _issued;
    private long _completed;
    private volatile bool _recording;
    private volatile bool _stopping;
    private volatile Exception? _failure;

    public Driver(DriverOptions options, IWorkload workload)
    {
        _options = options;
        _workload = workload;
        _slots = new Slot[options.Shape.Slots];
        _message = new byte[workload.RequestBytesMax];
        _thread = new Thread(Run) { IsBackground = true, Name = "driver" };
    }

    /// <summary>Operations done since the start.</summary>
    public long Completed => Volatile.Read(ref _completed);

    /// <summary>The number of failed calls and the first one's error; read it after <see cref="Stop"/> only.</summary>
    public (int Count, string? First) FailedCalls { get; private set; }

    /// <summary>Latencies in nanoseconds; read it after <see cref="Stop"/> only.</summary>
    public Histogram Latencies { get; private set; } = new();

    public bool IsRunning => _thread.IsAlive;

    public void Start() => _thread.Start();

    /// <summary>Starts recording latencies.</summary>
    public void Record() => _recording = true;

    public void StopRecording() => _recording = false;

    /// <summary>Waits for calls in flight. Rethrows the error that ended the run early, if any.</summary>
    public void Stop()
    {
        _stopping = true;
        Join();
    }

    /// <summary>Waits for the number of calls that the options name.</summary>
    public void Join()
    {
        _thread.Join();
        ThrowIfFailed();
    }

    public void ThrowIfFailed()
    {
        if (_failure is { } failure)
        {
            string lines = _options.Target.LastLines();
            throw new IOException(
                $"{_workload.Name} {_options.Shape} on {_options.Target.Name}, after {Completed:N0} operations: "
                + failure.Message + (lines.Length == 0 ? "" : $"\nwhat the server printed last:\n{lines}"),
                failure);
        }
    }

    public void Dispose()
    {
        _stopping = true;
        if (_thread.IsAlive)
        {
            _thread.Join();
        }

        foreach (GrpcConnection connection in _connections)
        {
            connection.Dispose();
        }

        _poller.Dispose();
    }

    public void OnMessage(GrpcConnection connection, int tag, ReadOnlySpan<byte> message)
    {
        if (tag >= WatchTag)
        {
            OnWatch(message);
            return;
        }

        if (!_workload.Accept(tag, message))
        {
            throw new InvalidDataException($"unexpected reply of {message.Length} bytes");
        }

        Slot slot = _slots[tag];
        slot.HasReply = true;
        if (slot.Stream != 0)
        {
            if (_workload.CancelsStreams)
            {
                connection.Cancel(slot.Stream);
                slot.Stream = 0;
            }

            Complete(tag);
        }
    }

    public void OnEnd(GrpcConnection connection, int tag, StreamEnd end)
    {
        if (tag >= WatchTag || _slots[tag].Stream != 0)
        {
            throw new IOException($"the server ended a stream that should stay open: {end.Text}");
        }

        if (!end.IsOK || !_slots[tag].HasReply)
        {
            Fail(tag, end);
            return;
        }

        Complete(tag);
    }

    /// <summary>A failed call counts as time, not as an operation.</summary>
    private void Fail(int tag, StreamEnd end)
    {
        long waited = Stopwatch.GetTimestamp() - _slots[tag].Due;
        string text = $"a call failed after {Nanoseconds(waited) / 1_000_000:N0} ms: {end.Text}"
            + (end.IsOK ? ", but without a reply" : "");
        FailedCalls = (FailedCalls.Count + 1, FailedCalls.First ?? text);
        if (FailedCalls.Count > _options.FailedCallsMax)
        {
            string all = $"{FailedCalls.Count} calls failed, the first so: {FailedCalls.First}";
            throw new IOException(FailedCalls.Count == 1 ? text : all);
        }

        if (_recording)
        {
            Latencies.Record(Nanoseconds(waited));
        }

        Release(tag);
    }

    private void OnWatch(ReadOnlySpan<byte> message)
    {
        long now = Stopwatch.GetTimestamp();
        int operations = _workload.AcceptWatch(message, out long started);
        if (_recording && operations > 0)
        {
            Latencies.Record(Nanoseconds(now - started));
        }

        Volatile.Write(ref _completed, _completed + operations);
    }

    private void Complete(int tag)
    {
        Slot slot = _slots[tag];
        if (_workload.WatchStreams == 0)
        {
            if (_recording)
            {
                Latencies.Record(Nanoseconds(Stopwatch.GetTimestamp() - slot.Due));
            }

            Volatile.Write(ref _completed, _completed + _workload.OperationsPerCall);
        }

        Release(tag);
    }

    private void Release(int tag)
    {
        _busy--;
        _idle.Enqueue(tag);
    }

    private static long Nanoseconds(long ticks) => (long)(ticks * (1e9 / Stopwatch.Frequency));

    private void Run()
    {
        try
        {
            Connect();
            OpenWatches();
            if (_options.Rate > 0)
            {
                _pacer = new Pacer(_options.Rate, Stopwatch.GetTimestamp(), Stopwatch.Frequency);
            }

            Loop();
            _options.Target.Budget?.ThrowIfOver();
        }
        catch (Exception failure)
        {
            // A thread has no caller to throw to, so Stop and Join rethrow this.
            _failure = failure;
        }
    }

    private void Connect()
    {
        for (int index = 0; index < _options.Shape.Connections; index++)
        {
            IReadOnlyList<IPEndPoint> servers = _options.Target.EndPoints;
            GrpcConnection connection =
                new(servers[index % servers.Count], this, _options.Client, _options.Target.Credentials);
            _connections.Add(connection);
            _wantsOutput.Add(false);
            _poller.Watch(connection.Socket, index);
        }

        // Neighbouring slots use different connections, so that a partly used shape spreads too.
        for (int index = 0; index < _slots.Length; index++)
        {
            _slots[index] = new Slot { Connection = index % _connections.Count };
            _idle.Enqueue(index);
        }
    }

    private void OpenWatches()
    {
        int watch = 0;
        for (int index = 0; index < _workload.WatchStreams; index++)
        {
            GrpcConnection connection = _connections[index % _connections.Count];
            int stream = connection.Open(RpcMethod.Watch, WatchTag + index, NextRequest(connection));
            for (int further = 1; further < _workload.WatchesPerStream; further++)
            {
                connection.Send(stream, NextRequest(connection));
            }
        }

        AwaitWatches(() => _workload.IsReady);

        ReadOnlySpan<byte> NextRequest(GrpcConnection connection)
        {
            AwaitWatches(() => connection.CanSend);
            return _message.AsSpan(0, _workload.OpenWatch(watch++, _message));
        }
    }

    private void AwaitWatches(Func<bool> condition)
    {
        long began = Stopwatch.GetTimestamp();
        while (!condition())
        {
            if (Stopwatch.GetElapsedTime(began) > ReadyTimeout)
            {
                throw new TimeoutException("the server did not confirm all watches");
            }

            FlushAll();
            Poll(IdleWait);
        }
    }

    private void Loop()
    {
        long doneAt = 0;
        while (true)
        {
            bool done = _stopping || _options.Target.Budget?.IsOver == true
                || (_options.Calls > 0 && _issued == _options.Calls);
            if (done && _busy == 0)
            {
                return;
            }

            if (done && doneAt == 0)
            {
                doneAt = Stopwatch.GetTimestamp();
            }

            if (done && Stopwatch.GetElapsedTime(doneAt) > _options.DrainTime)
            {
                throw new TimeoutException($"{_busy} calls have got no answer");
            }

            TimeSpan wait = done ? IdleWait : Issue();
            FlushAll();
            Poll(wait);
        }
    }

    /// <summary>Starts the calls that may start; returns the longest time to wait before trying again.</summary>
    private TimeSpan Issue()
    {
        for (int count = _idle.Count; count > 0 && _workload.MayIssue; count--)
        {
            if (_options.Calls > 0 && _issued == _options.Calls)
            {
                break;
            }

            long now = Stopwatch.GetTimestamp();
            long due = now;
            if (_pacer is not null && !_pacer.TryTake(now, out due))
            {
                return Min(Stopwatch.GetElapsedTime(now, _pacer.NextDue), IdleWait);
            }

            int tag = _idle.Dequeue();
            if (!TryStart(tag, due))
            {
                // The peer's flow-control window is full. Its next window update wakes this thread.
                _idle.Enqueue(tag);
                break;
            }
        }

        return IdleWait;
    }

    private static TimeSpan Min(TimeSpan left, TimeSpan right) => left < right ? left : right;

    private bool TryStart(int tag, long due)
    {
        Slot slot = _slots[tag];
        GrpcConnection connection = _connections[slot.Connection];
        if (!connection.CanSend)
        {
            return false;
        }

        RpcMethod method = _workload.Next(tag, _message, out int length);
        if (_options.Target.Budget is { } budget && (method == RpcMethod.Put || method == RpcMethod.Txn))
        {
            budget.Spend(length);
        }

        slot.Due = due;
        slot.HasReply = false;
        _busy++;
        _issued++;
        ReadOnlySpan<byte> message = _message.AsSpan(0, length);
        if (slot.Stream != 0)
        {
            connection.Send(slot.Stream, message);
            return true;
        }

        int stream = connection.Open(method, tag, message);
        slot.Stream = method.IsStream ? stream : 0;
        return true;
    }

    private void FlushAll()
    {
        for (int index = 0; index < _connections.Count; index++)
        {
            if (!_connections[index].HasOutput)
            {
                continue;
            }

            bool want = !_connections[index].Flush();
            if (want != _wantsOutput[index])
            {
                _wantsOutput[index] = want;
                _poller.WantOutput(_connections[index].Socket, index, want);
            }
        }
    }

    private void Poll(TimeSpan wait)
    {
        int count = _poller.Wait(wait < TimeSpan.Zero ? TimeSpan.Zero : wait);
        for (int index = 0; index < count; index++)
        {
            _connections[_poller.Tag(index)].Receive();
        }
    }
}
