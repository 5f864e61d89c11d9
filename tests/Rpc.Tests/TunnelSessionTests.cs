using System.IO.Pipelines;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Threading.Channels;
using Keelson.Rpc.Tunnels;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: a tunnel's streams are whole and independent, and a hostile end costs only its own tunnel.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class TunnelSessionTests : IDisposable
{
    private static readonly TunnelTarget Target = new("n1", IPEndPoint.Parse("10.244.1.2:80"));

    private readonly List<IDisposable> _owned = [];
    private readonly Channel<Socket> _pods = Channel.CreateUnbounded<Socket>();

    public void Dispose() => _owned.ForEach(static each => each.Dispose());

    [Test]
    public async Task Streams_SideBySide_CarryTheirOwnBytes()
    {
        TunnelSession master = Connect(ToPodAsync).Master;
        await Task.WhenAll(Enumerable.Range(0, 8).Select(async number =>
        {
            byte[] sent = RandomNumberGenerator.GetBytes((number * TunnelStream.WindowBytes / 2) + 1);
            await using Stream stream = await master.OpenAsync(Target, default);
            var pod = new NetworkStream(await _pods.Reader.ReadAsync());
            _ = pod.CopyToAsync(pod);
            byte[] back = new byte[sent.Length];
            await Task.WhenAll(stream.WriteAsync(sent).AsTask(), stream.ReadExactlyAsync(back).AsTask());
            Assert.That(back.AsSpan().SequenceEqual(sent));
        }));
    }

    [Test]
    public async Task UnreadStream_HoldsUpNoOther_AndTakesOnlyItsWindow()
    {
        var endless = new EndlessStream();
        TunnelSession master = Connect((target, stop) =>
            target.Pod is null ? Task.FromResult<Stream>(endless) : ToPodAsync(target, stop)).Master;
        await using Stream log = await master.OpenAsync(new("n1"), default);
        while (endless.Position < TunnelStream.WindowBytes)
        {
            await Task.Delay(1);
        }

        await using Stream webhook = await master.OpenAsync(Target, default);
        (await _pods.Reader.ReadAsync()).Send("ok"u8);
        await webhook.ReadExactlyAsync(new byte[2]);

        Assert.That(endless.Position, Is.AtMost(TunnelStream.WindowBytes + TunnelFrame.PayloadBytesMax));
        await log.ReadExactlyAsync(new byte[3 * TunnelStream.WindowBytes]);
    }

    [Test]
    public async Task Target_ThatEnds_IsReadToItsLastByte([Values] bool breaks)
    {
        TunnelSession master = Connect(ToPodAsync).Master;
        await using Stream stream = await master.OpenAsync(Target, default);
        Socket pod = await _pods.Reader.ReadAsync();
        pod.Send("first last"u8);
        await stream.ReadExactlyAsync(new byte[6]);
        pod.LingerState = new LingerOption(breaks, 0);
        pod.Close();

        await stream.ReadExactlyAsync(new byte[4]);
        await Assert.ThatAsync(
            async () => await stream.ReadAsync(new byte[1]), breaks ? Throws.TypeOf<IOException>() : Is.Zero);
    }

    [Test]
    public async Task Stream_ThatIsClosed_StillDeliversWhatWasWritten()
    {
        (TunnelSession master, TunnelSession node) = Connect(ToPodAsync);
        await using (Stream stream = await master.OpenAsync(Target, default))
        {
            await stream.WriteAsync(new byte[TunnelStream.WindowBytes]);
        }

        var received = new MemoryStream();
        await new NetworkStream(await _pods.Reader.ReadAsync()).CopyToAsync(received);
        Assert.That(received.Length, Is.EqualTo(TunnelStream.WindowBytes));
        Assert.That((master.StreamCount, node.StreamCount), Is.EqualTo((0, 0)));
    }

    [Test]
    public async Task Refusal_ReachesTheMaster_WithoutControlCharacters()
    {
        TunnelSession master =
            Connect(static (_, _) => throw new TunnelRefusedException(TunnelRefusal.NotOwn, "not\e[2J mine")).Master;
        var refusal = await Assert.ThrowsAsync<TunnelRefusedException>(() => master.OpenAsync(Target, default));
        Assert.That((refusal!.Reason, refusal.Message), Is.EqualTo((TunnelRefusal.NotOwn, "not[2J mine")));
        Assert.That(master.StreamCount, Is.Zero);
    }

    [Test]
    public async Task Opening_ThatIsGivenUp_EndsTheNodesAttempt()
    {
        var began = new TaskCompletionSource<Task>();
        TunnelSession master = Connect(async (_, stop) =>
        {
            began.SetResult(Task.Delay(Timeout.Infinite, stop));
            await await began.Task;
            return Stream.Null;
        }).Master;
        using var patience = new CancellationTokenSource();
        Task opening = master.OpenAsync(Target, patience.Token);
        Task attempt = await began.Task;
        await patience.CancelAsync();

        await Assert.CatchAsync<OperationCanceledException>(() => opening);
        await Assert.CatchAsync<OperationCanceledException>(() => attempt);
    }

    [Test]
    public async Task Tunnel_ThatEnds_FailsItsStreams_AndClosesTheirTargets()
    {
        (TunnelSession master, TunnelSession node) = Connect(ToPodAsync);
        await using Stream stream = await master.OpenAsync(Target, default);
        Socket pod = await _pods.Reader.ReadAsync();
        node.Dispose();

        await Assert.ThrowsAsync<IOException>(async () => _ = await stream.ReadAsync(new byte[1]));
        Assert.That(await pod.ReceiveAsync(new byte[1]), Is.Zero);
        var refusal = await Assert.ThrowsAsync<TunnelRefusedException>(() => master.OpenAsync(Target, default));
        Assert.That(refusal!.Reason, Is.EqualTo(TunnelRefusal.NoTunnel));
    }

    [Test]
    public async Task Frames_AreThoseOfTheFormatsPage()
    {
        (TunnelSession master, _, Stream node) = ConnectByHand();
        Task<Stream> opening = master.OpenAsync(Target, default);
        // A frame of an unknown type comes first, then Accept, Data and Ping.
        await node.WriteAsync(Convert.FromHexString(
            "6300000100000001FF" + "0200000000000001" + "04000002000000016869" + "0800000000000000"));
        await using Stream stream = await opening;
        byte[] data = new byte[2];
        await stream.ReadExactlyAsync(data);
        byte[] sent = new byte[8 + 16 + 8];
        await node.ReadExactlyAsync(sent);

        Assert.That(data, Is.EqualTo("hi"u8.ToArray()));
        Assert.That(
            Convert.ToHexString(sent),
            Is.EqualTo($"0100001000000001{Convert.ToHexString("n1 10.244.1.2:80"u8)}0900000000000000"));
    }

    [TestCase("01000002000000076E31", 1, "only this end may")]
    [TestCase("04FFFFFF00000001", 1, "expected a frame of at most")]
    [TestCase("050000040000000100000001", 1, "expected credit only for bytes that were sent")]
    [TestCase("040000080000000100000000000000FF", (TunnelStream.WindowBytes / 8) + 1, "expected at most 0 bytes")]
    [TestCase("0800000000000000", 100_000, "does not read")]
    public async Task Node_ThatBreaksTheRules_LosesItsTunnel(string frame, int count, string reason)
    {
        (TunnelSession master, Task<string> ended, Stream node) = ConnectByHand();
        Task<Stream> opening = master.OpenAsync(Target, default);
        await node.WriteAsync(Convert.FromHexString("0200000000000001"));
        await using Stream stream = await opening;
        _ = node.WriteAsync(Convert.FromHexString(string.Concat(Enumerable.Repeat(frame, count)))).AsTask();

        Assert.That(await ended, Does.Contain(reason));
    }

    private (TunnelSession Master, Task<string> Ended, Stream Node) ConnectByHand()
    {
        (Pipe down, Pipe up) = (new Pipe(), new Pipe());
        var master = new TunnelSession(new JoinedStream(up, down), connect: null, TimeProvider.System);
        _owned.Add(master);
        return (master, master.RunAsync(default), new JoinedStream(down, up));
    }

    private (TunnelSession Master, TunnelSession Node) Connect(TunnelConnector connect)
    {
        TunnelSession Start(Socket socket, TunnelConnector? serve)
        {
            var session = new TunnelSession(new NetworkStream(socket), serve, TimeProvider.System);
            _ = session.RunAsync(default).ContinueWith(_ => socket.Dispose(), TaskScheduler.Default);
            return session;
        }

        (Socket one, Socket other) = CreatePair();
        return (Start(one, null), Start(other, connect));
    }

    private Task<Stream> ToPodAsync(TunnelTarget target, CancellationToken stop)
    {
        (Socket near, Socket far) = CreatePair();
        _pods.Writer.TryWrite(far);
        return Task.FromResult<Stream>(new NetworkStream(near, ownsSocket: true));
    }

    private (Socket, Socket) CreatePair()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        listener.Listen();
        var one = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        one.Connect(listener.LocalEndPoint!);
        Socket other = listener.Accept();
        lock (_owned)
        {
            _owned.AddRange([one, other]);
        }

        return (one, other);
    }

    /// <summary>A log that never ends. Its position counts what was read.</summary>
    private sealed class EndlessStream : MemoryStream
    {
        public override long Position { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Position += buffer.Length;
            return new(buffer.Length);
        }
    }

    /// <summary>Unlike a socket, it takes only 64 KiB that nobody reads.</summary>
    private sealed class JoinedStream(Pipe input, Pipe output) : MemoryStream
    {
        private readonly Stream _input = input.Reader.AsStream();
        private readonly Stream _output = output.Writer.AsStream();

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            _output.WriteAsync(buffer, cancellationToken);
    }
}
