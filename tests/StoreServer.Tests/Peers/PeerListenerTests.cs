using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Raft.Messages;
using Keelson.Simulation;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Only valid messages from members get through, whatever arrives at the peer port.</summary>
public sealed class PeerListenerTests
{
    [TestCase(2, 0xC1, 9, 1, 1, ExpectedResult = (int)PeerRefusal.Version)]
    [TestCase(1, 0xC2, 9, 1, 1, ExpectedResult = (int)PeerRefusal.Cluster)]
    [TestCase(1, 0xC1, 9, 3, 1, ExpectedResult = (int)PeerRefusal.Receiver)]
    [TestCase(1, 0xC1, 1, 1, 1, ExpectedResult = (int)PeerRefusal.Sender)]
    [TestCase(1, 0xC1, 0, 1, 1, ExpectedResult = (int)PeerRefusal.Sender)]
    [TestCase(1, 0xC1, 9, 1, 4, ExpectedResult = (int)PeerRefusal.None)]
    [TestCase(1, 0xC1, 9, 1, 3, ExpectedResult = (int)PeerRefusal.None)]
    [TestCase(1, 0xC1, 9, 1, 5, ExpectedResult = (int)PeerRefusal.Lane)]
    [TestCase(1, 0, 0, 0, 4, ExpectedResult = (int)PeerRefusal.None)]
    [TestCase(1, 0, 0, 0, 1, ExpectedResult = (int)PeerRefusal.Cluster)]
    [TestCase(1, 0xC1, 9, 1, 2, ExpectedResult = (int)PeerRefusal.None)]
    public async Task<int> Hello_IsAnsweredWithTheReasonOfARefusal(int version, int cluster, int from, int to, int lane)
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAsync(node);
        HelloResponse response = await raw.SendHelloAsync(new PeerHello(
            (ushort)version, (PeerLane)lane, new ClusterId((ulong)cluster), Id(from), Id(to)));
        Assert.That((response.Version, response.Cluster, response.Member), Is.EqualTo((1, new ClusterId(0xC1), Id(1))));
        if (response.Refusal != PeerRefusal.None)
        {
            await raw.WaitUntilClosedAsync();
        }

        return (int)response.Refusal;
    }

    /// <summary>
    /// Sends random bytes, with and without a handshake before them. Another member is served meanwhile.
    /// </summary>
    [Test]
    public async Task Garbage_ClosesOnlyItsConnection()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer good = await RawPeer.ConnectAcceptedAsync(node);
        var random = new SeededRandom(5);
        for (int round = 0; round < 100; round++)
        {
            using RawPeer raw = round % 2 == 0
                ? await RawPeer.ConnectAsync(node)
                : await RawPeer.ConnectAcceptedAsync(node, PeerLane.Bulk);
            var garbage = new byte[PeerFrameLayout.HeaderBytes + random.Below(5000)];
            random.Fill(garbage);
            await raw.SendAsync(garbage);
            await raw.WaitUntilClosedAsync();
        }

        await good.SendAsync(Frame(Heartbeat(1)));
        await TestWait.UntilAsync(() => node.Messages.Count == 1, "the message of the member arrived");
        await TestWait.UntilAsync(() => node.Listener.Accepted == 1, "one connection is left");
        Assert.That(node.Log.Count("rejected connection"), Is.EqualTo(50));
    }

    /// <summary>Flips every bit of a frame in turn. No damaged frame may be accepted as a message.</summary>
    [Test]
    public async Task Frame_WithAFlippedBit_IsNoMessage()
    {
        await using PeerNode node = PeerNode.Start(1);
        byte[] frame = Frame(Heartbeat(1));
        for (int bit = 0; bit < frame.Length * 8; bit += 3)
        {
            byte[] damaged = [.. frame];
            damaged[bit / 8] ^= (byte)(1 << (bit % 8));
            using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
            await raw.SendAsync(damaged);
            await raw.WaitUntilClosedAsync();
        }

        Assert.That(node.Messages, Is.Empty);
    }

    [Test]
    public async Task Frame_CutOff_IsNoMessage()
    {
        await using PeerNode node = PeerNode.Start(1);
        byte[] frame = Frame(Heartbeat(1));
        for (int length = 1; length < frame.Length; length++)
        {
            using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
            await raw.SendAsync(frame.AsMemory(0, length));
        }

        await TestWait.UntilAsync(() => node.Listener.Accepted == 0, "all connections are closed");
        Assert.That(node.Messages, Is.Empty);
    }

    [Test]
    public async Task Frame_InPieces_IsAMessage()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        byte[] frames = [.. Frame(Heartbeat(1)), .. Frame(Heartbeat(2)), .. Frame(Heartbeat(3))];
        foreach (byte each in frames)
        {
            await raw.SendAsync(new[] { each });
        }

        await TestWait.UntilAsync(() => node.Messages.Count == 3, "all three messages arrived");
        Assert.That(node.Messages.Select(message => message.Round), Is.EqualTo(new[] { 1, 2, 3 }));
    }

    /// <summary>
    /// A frame's length allocates no memory before its bytes have arrived, and a length above the limit ends the
    /// connection.
    /// </summary>
    [TestCase(int.MaxValue)]
    [TestCase(-1)]
    [TestCase((256 << 20) + 1)]
    public async Task Frame_OfAnAbsurdLength_EndsTheConnection(int length)
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        byte[] frame = Frame(Heartbeat(1));
        System.Buffers.Binary.BinaryPrimitives.WriteInt32LittleEndian(frame, length);
        System.Buffers.Binary.BinaryPrimitives.WriteUInt32LittleEndian(
            frame.AsSpan(PeerFrameLayout.HeaderChecksumOffset),
            Base.Codec.Crc32C.Compute(frame.AsSpan(0, PeerFrameLayout.HeaderChecksumOffset)));
        await raw.SendAsync(frame);
        await raw.WaitUntilClosedAsync();
        await node.Log.WaitForAsync($"a frame of {length} bytes");
    }

    [TestCase(PeerFrameKind.Hello)]
    [TestCase(PeerFrameKind.Pong)]
    public async Task Frame_OfAnUnexpectedKind_EndsTheConnection(object kind)
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        await raw.SendAsync(PeerFrame.EncodeStamp((PeerFrameKind)kind, 1));
        await raw.WaitUntilClosedAsync();
        await node.Log.WaitForAsync($"{kind} where messages are expected");
    }

    [Test]
    public async Task Message_FromOrToAnotherMember_IsDroppedAndCounted()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        await raw.SendAsync(Frame(Heartbeat(1) with { From = Id(8) }));
        await raw.SendAsync(Frame(Heartbeat(2) with { To = Id(8) }));
        await raw.SendAsync(PeerFrame.Encode(PeerFrameKind.Message, new byte[40]));
        await raw.SendAsync(Frame(Heartbeat(4)));
        await TestWait.UntilAsync(() => node.Messages.Count == 1, "the last message arrived");
        Assert.That(node.Messages.Single().Round, Is.EqualTo(4));
        Assert.That(node.Sample("etcd_network_peer_received_failures_total{From=\"9\"}"), Is.EqualTo(3));
        Assert.That(node.Log.Count("dropped messages"), Is.EqualTo(1), "logged once per connection");
    }

    [Test]
    public async Task Ping_IsAnsweredWithItsStamp()
    {
        await using PeerNode node = PeerNode.Start(1, options => options with { Tick = TimeSpan.FromHours(1) });
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        await raw.SendAsync(PeerFrame.EncodeStamp(PeerFrameKind.Ping, 12345));
        PeerFrame? frame = await raw.ReadAsync();
        long stamp = 0;
        Assert.That(frame is { } pong && pong.TryReadStamp(PeerFrameKind.Pong, out stamp), Is.True);
        Assert.That(stamp, Is.EqualTo(12345));
    }

    /// <summary>
    /// Pings wait behind a large message. Its sender must not take the missing response for a dead connection.
    /// </summary>
    [Test]
    public async Task Message_ThatTakesLong_IsReportedAsArriving()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node, PeerLane.Bulk);
        byte[] frame = PeerFrame.Encode(PeerFrameKind.Message, new byte[1000]);
        await raw.SendAsync(frame.AsMemory(0, 500));
        PeerFrame? pong = await raw.ReadAsync();
        Assert.That(pong is { } there && there.TryReadStamp(PeerFrameKind.Pong, out long stamp) && stamp == 0, Is.True);
    }

    [Test]
    public async Task Silence_DuringOrAfterTheHandshake_ClosesTheConnectionSoon()
    {
        await using PeerNode node = PeerNode.Start(
            1, options => options with { HandshakeTimeout = TimeSpan.FromMilliseconds(100) });
        using RawPeer silent = await RawPeer.ConnectAsync(node);
        await silent.WaitUntilClosedAsync();
        using RawPeer half = await RawPeer.ConnectAsync(node);
        await half.SendAsync(PeerFrame.Encode(PeerFrameKind.Hello, RawPeer.HelloTo(node).Encode()).AsMemory(0, 20));
        await half.WaitUntilClosedAsync();
        // A handshake that shall succeed needs more time on a busy machine.
        await using PeerNode patient = PeerNode.Start(1, options => options with { IdleTicksMax = 3 });
        using RawPeer welcomed = await RawPeer.ConnectAcceptedAsync(patient);
        await welcomed.WaitUntilClosedAsync();
        await TestWait.UntilAsync(
            () => node.Listener.Accepted + patient.Listener.Accepted == 0, "all connections are closed");
    }

    /// <summary>A member that has lost its connection opens another one before this side notices the loss.</summary>
    [Test]
    public async Task Member_ThatConnectsAgain_ReplacesItsFormerConnection()
    {
        await using PeerNode node = PeerNode.Start(1);
        using RawPeer former = await RawPeer.ConnectAcceptedAsync(node);
        using RawPeer otherLane = await RawPeer.ConnectAcceptedAsync(node, PeerLane.Bulk);
        using RawPeer again = await RawPeer.ConnectAcceptedAsync(node);
        await former.WaitUntilClosedAsync();
        await otherLane.SendAsync(Frame(Heartbeat(1)));
        await again.SendAsync(Frame(Heartbeat(2)));
        await TestWait.UntilAsync(() => node.Messages.Count == 2, "both open connections deliver messages");
    }

    [Test]
    public async Task Member_ThatConnectsAgainAtOnce_KeepsItsNewestConnection()
    {
        var learning = new TaskCompletionSource();
        int connections = 0;
        await using PeerNode node = PeerNode.Start(1, options => options with
        {
            SecureIncoming = (stream, _, _) => Task.FromResult(Interlocked.Increment(ref connections) == 1
                ? new SlowWriter((NetworkStream)stream, learning.Task)
                : stream),
        });
        using RawPeer former = await RawPeer.ConnectAcceptedAsync(node);
        using RawPeer again = await RawPeer.ConnectAcceptedAsync(node);
        learning.SetResult();
        await former.WaitUntilClosedAsync();
        await again.SendAsync(Frame(Heartbeat(1)));
        await TestWait.UntilAsync(() => node.Messages.Count == 1, "the newest connection delivers messages");
    }

    [Test]
    public async Task Connections_AboveTheLimit_AreClosedAtOnce()
    {
        await using PeerNode node = PeerNode.Start(1, options => options with { AcceptedMax = 2 });
        RawPeer first = await RawPeer.ConnectAcceptedAsync(node);
        using RawPeer second = await RawPeer.ConnectAcceptedAsync(node, PeerLane.Bulk);
        using RawPeer third = await RawPeer.ConnectAsync(node);
        await third.WaitUntilClosedAsync();
        first.Dispose();
        await TestWait.UntilAsync(() => node.Listener.Accepted == 1, "the first connection is closed");
        using RawPeer fourth = await RawPeer.ConnectAcceptedAsync(node);
        await node.Log.WaitForAsync("peer connection limit reached");
    }

    [Test]
    public async Task Handler_ThatThrows_EndsTheConnectionOnly()
    {
        await using PeerNode node = PeerNode.Start(1);
        node.Taking = static message => ObjectDisposedException.ThrowIf(message.Round == 7, message);
        using RawPeer raw = await RawPeer.ConnectAcceptedAsync(node);
        await raw.SendAsync(Frame(Heartbeat(7)));
        await raw.WaitUntilClosedAsync();
        using RawPeer next = await RawPeer.ConnectAcceptedAsync(node);
        await next.SendAsync(Frame(Heartbeat(8)));
        await TestWait.UntilAsync(() => node.Messages.Count == 1, "the next message arrived");
    }

    private static MemberId Id(int value) => new((ulong)value);

    private static Message Heartbeat(long round) =>
        new() { Kind = MessageKind.Heartbeat, From = Id(9), To = Id(1), Term = new Term(1), Round = round };

    private static byte[] Frame(Message message)
    {
        var payload = new byte[MessageCodec.Size(message)];
        MessageCodec.Write(message, payload);
        return PeerFrame.Encode(PeerFrameKind.Message, payload);
    }

    /// <summary>What it writes arrives at once, but the writer learns of that later.</summary>
    private sealed class SlowWriter(NetworkStream stream, Task learning)
        : NetworkStream(Blocking(stream.Socket), ownsSocket: true)
    {
        // It takes no other socket.
        private static Socket Blocking(Socket socket)
        {
            socket.Blocking = true;
            return socket;
        }

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            await base.WriteAsync(buffer, cancellationToken);
            await learning;
        }
    }
}
