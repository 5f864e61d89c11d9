using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Keelson.Base.Identity;
using Keelson.Raft.Log;
using Keelson.Raft.Messages;
using Keelson.StoreServer.CatchUp;
using Keelson.StoreServer.Options;
using Keelson.StoreServer.Peers;

namespace Keelson.StoreServer.Tests.Peers;

/// <summary>Messages between members over real sockets.</summary>
public sealed class PeerTransportTests
{
    // Goal: a member on several networks can be told from which it connects.
    [Test]
    public async Task Connection_WithALocalAddress_ComesFromIt()
    {
        var remotes = new ConcurrentQueue<string>();
        await using PeerNode two = PeerNode.Start(2, options => options with
        {
            SecureIncoming = (stream, _, _) =>
            {
                remotes.Enqueue(((IPEndPoint)((NetworkStream)stream).Socket.RemoteEndPoint!).Address.ToString());
                return Task.FromResult(stream);
            },
        });
        await using PeerNode one = PeerNode.Start(
            1, static options => options with { LocalAddress = IPAddress.Parse("127.0.0.9") });
        one.SetPeersTo(two);
        await TestWait.UntilAsync(() => !remotes.IsEmpty, "a connection");
        Assert.That(remotes, Is.All.EqualTo("127.0.0.9"));
    }

    // Goal: machines that are so overloaded that TLS takes seconds still form a cluster.
    [Test]
    public async Task Handshake_ThatTakesFourSeconds_SucceedsWithTheDefaults()
    {
        static PeerOptions Slow(PeerOptions options) => new()
        {
            Cluster = options.Cluster,
            Self = options.Self,
            Random = options.Random,
            SecureIncoming = static async (stream, _, cancellation) =>
            {
                await Task.Delay(TimeSpan.FromSeconds(4), cancellation);
                return stream;
            },
        };
        await using PeerNode one = PeerNode.Start(1, Slow);
        await using PeerNode two = PeerNode.Start(2, Slow);
        one.SetPeersTo(two);
        await TestWait.UntilAsync(() => !two.Hellos.IsEmpty, "a connection");
        Assert.That(two.Hellos.Select(static hello => hello.From), Is.All.EqualTo(one.Id));
    }

    [Test]
    public async Task Messages_ThousandBothWays_ArriveOnceAndInTheOrderOfTheirLane()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        two.SetPeersTo(one);
        for (int number = 1; number <= 1000; number++)
        {
            one.Transport.Send(MakeAppend(one, two, number, number % 500));
            two.Transport.Send(MakeAppend(two, one, number, 10));
            one.Transport.Send(one.Urgent(two, number));
            two.Transport.Send(two.Urgent(one, number));
        }

        foreach (PeerNode node in new[] { one, two })
        {
            await TestWait.UntilAsync(() => node.Messages.Count == 2000, "all messages arrived");
            Assert.That(Numbers(node, MessageKind.Append), Is.EqualTo(Enumerable.Range(1, 1000)));
            Assert.That(Numbers(node, MessageKind.Heartbeat), Is.EqualTo(Enumerable.Range(1, 1000)));
            Assert.That(node.Outages, Is.Empty);
        }

        Message last = two.Messages.Last(message => message.Kind == MessageKind.Append);
        Assert.That(last.Entries[0].Payload.ToArray(), Is.EqualTo(Payload(1000 % 500)));
    }

    [Test]
    public async Task StateMessages_ArriveInOrderBesideTheOthers()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        two.SetPeersTo(one);
        for (int number = 0; number < 20; number++)
        {
            one.Transport.Send(new StateMessage
            {
                Kind = StateMessageKind.Piece,
                From = one.Id,
                To = two.Id,
                Transfer = 5,
                Number = number,
                Piece = Payload(1 << 20),
            });
            one.Transport.Send(one.Urgent(two, number));
        }

        await TestWait.UntilAsync(() => two.States.Count == 20 && two.Messages.Count == 20, "all messages arrived");
        Assert.That(two.States.Select(state => state.Number), Is.EqualTo(Enumerable.Range(0, 20)));
        Assert.That(two.States.Last().Piece.Span.SequenceEqual(Payload(1 << 20)), Is.True);
    }

    [Test]
    public async Task Message_OfManyMegabytes_Arrives()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        one.Transport.Send(MakeAppend(one, two, 1, 20 << 20));
        await TestWait.UntilAsync(() => two.Messages.Count == 1, "the message arrived");
        Assert.That(two.Messages.Single().Entries[0].Payload.Span.SequenceEqual(Payload(20 << 20)), Is.True);
    }

    [Test]
    public async Task Message_AboveTheLimit_IsNotSent()
    {
        await using PeerNode one = PeerNode.Start(1, options => options with { MessageBytesMax = 1000 });
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        one.Transport.Send(MakeAppend(one, two, 1, 2000));
        one.Transport.Send(MakeAppend(one, two, 2, 500));
        await TestWait.UntilAsync(() => two.Messages.Count == 1, "the smaller message arrived");
        Assert.That(Numbers(two, MessageKind.Append), Is.EqualTo(new[] { 2 }));
        await TestWait.UntilAsync(() => one.Outages.Count == 1, "the loss is reported");
    }

    [Test]
    public async Task Peer_ThatRestarts_IsReachedAgainAndReportedOnce()
    {
        await using PeerNode one = PeerNode.Start(1);
        PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        one.Transport.Send(one.Urgent(two, 1));
        one.Transport.Send(MakeAppend(one, two, 1, 10));
        await TestWait.UntilAsync(() => two.Messages.Count == 2, "a message arrived on each of the two connections");
        await two.DisposeAsync();
        await TestWait.UntilAsync(() => one.Outages.Count == 1, "the outage is reported");
        await TestWait.UntilAsync(() => one.Ends.Count == 1, "the end of the process is reported");
        for (int number = 0; number < 50; number++)
        {
            one.Transport.Send(one.Urgent(two, 2));
            one.Transport.Send(MakeAppend(one, two, 2, 10));
        }

        await using PeerNode again = PeerNode.Start(2, port: two.Url.Port);
        await SendUntilAsync(one, again, () => !again.Messages.IsEmpty);
        await TestWait.UntilAsync(() => one.Log.Count("peer became active") == 1, "the peer is active");
        Assert.That(one.Outages, Has.Count.EqualTo(1), "an outage is reported once, however many messages are lost");
        Assert.That(one.Ends, Has.Count.EqualTo(1));
        Assert.That(one.Log.Count("peer became inactive"), Is.EqualTo(1));
        await TestWait.UntilAsync(
            () => one.Log.Count("lost TCP streaming connection") == 2, "each of the two connections is logged");
        Assert.That(
            again.Messages.Where(message => message.Round == 2),
            Is.Empty,
            "old messages are not sent after the outage");
    }

    [Test]
    public async Task Peer_OfAnotherCluster_IsRefusedAndBothSidesLogIt()
    {
        await using PeerNode one = PeerNode.Start(1, options => options with { Cluster = new ClusterId(0xC2) });
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        await TestWait.UntilAsync(() => one.Outages.Count == 1, "the outage is reported");
        await one.Log.WaitForAsync("due to cluster ID mismatch", 2);
        await two.Log.WaitForAsync("request cluster ID mismatch", 10);
        Assert.That(
            one.Log.All.Where(line => line.Contains("due to cluster ID mismatch", StringComparison.Ordinal)).ToList(),
            Has.Count.EqualTo(2).And.All.Contain("remotePeerClusterId=c1").And.All.Contain("localMemberClusterId=c2"));
        Assert.That(two.Log.All, Has.Some.Contain("remotePeerClusterId=c2"));
        Assert.That(one.Outages, Has.Count.EqualTo(1));
        one.Transport.Send(one.Urgent(two, 1));
        Assert.That(two.Messages, Is.Empty);
    }

    [Test]
    public async Task Peer_AtTheUrlOfAnother_IsRefusedAndBothSidesLogIt()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        one.Transport.SetPeers([new Peer(new MemberId(7), [two.Url])]);
        await one.Log.WaitForAsync("remotePeerId=7 answeringPeerId=2 reason=Receiver", 2);
        await two.Log.WaitForAsync("remotePeerId=1 requestedPeerId=7 reason=Receiver", 2);
    }

    /// <summary>The first URL is not reachable, so the next one is tried.</summary>
    [Test]
    public async Task Peer_WithSeveralUrls_IsFoundAtAnyOfThem()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        using Socket unused = PeerSocket.Listen(PeerNode.UrlOf(0));
        int port = ((IPEndPoint)unused.LocalEndPoint!).Port;
        unused.Dispose();
        one.Transport.SetPeers([new Peer(two.Id, [PeerNode.UrlOf(port), two.Url])]);
        await SendUntilAsync(one, two, () => !two.Messages.IsEmpty);
        one.Transport.SetPeers([new Peer(two.Id, [two.Url])]);
        await SendUntilAsync(one, two, () => two.Messages.Count > 5);
    }

    [Test]
    public async Task Peer_ThatWasRemoved_IsSentNothing()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        await SendUntilAsync(one, two, () => !two.Messages.IsEmpty);
        one.SetPeersTo();
        await TestWait.UntilAsync(() => two.Listener.Accepted == 0, "the connections are closed");
        one.Transport.Send(one.Urgent(two, 9));
        Assert.That(two.Messages.Where(message => message.Round == 9), Is.Empty);
        Assert.That(one.Outages, Is.Empty);
    }

    /// <summary>
    /// A member that stops regularly sends all waiting messages, because the last one transfers its leadership.
    /// </summary>
    [TestCase(500, 1000)]
    [TestCase(1, 50_000_000)]
    public async Task Stop_WithMessagesWaiting_SendsThem(int count, int bytes)
    {
        await using PeerNode one = PeerNode.Start(1, options => options with { DrainTimeout = TestWait.Limit });
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        for (int number = 1; number <= count; number++)
        {
            one.Transport.Send(MakeAppend(one, two, number, bytes));
        }

        await one.Transport.StopAsync();
        Assert.That(two.Messages, Has.Count.EqualTo(count));
        one.Transport.Send(one.Urgent(two, 1));
        one.SetPeersTo(two);
        Assert.That(one.Transport.QueuedBytes, Is.Zero, "a stopped transport accepts no messages");
    }

    /// <summary>A change of the members at this moment must not connect to any of them.</summary>
    [Test]
    [Category("Long")]
    public async Task Stop_WhilePeersAreSet_LeavesNone()
    {
        await using PeerNode one = PeerNode.Start(1);
        using var meter = new Meter("stopped");
        var metrics = new PeerMetrics(meter, one.Id);
        Peer[] peers = [new Peer(new MemberId(2), [EndpointUrl.Unix("/nowhere")])];
        for (int round = 0; round < 300; round++)
        {
            var log = new LogLines();
            await using var transport = new PeerTransport(one.Options, one, metrics, log);
            var stop = Task.Run(transport.StopAsync);
            while (!stop.IsCompleted)
            {
                transport.SetPeers(peers);
            }

            await stop;
            Assert.That(log.Count("stopped remote peer"), Is.EqualTo(log.Count("started remote peer")));
        }
    }

    /// <summary>The kernel's buffers and the queue fill up, and all further messages are dropped.</summary>
    [Test]
    public async Task Receiver_ThatStopsReading_CostsNoMoreThanTheQueueAndIsNoticed()
    {
        const int bytesMax = 1 << 20;
        await using PeerNode one = PeerNode.Start(
            1, options => options with { BulkBytesMax = bytesMax, IdleTicksMax = 50 });
        using Socket listening = PeerSocket.Listen(PeerNode.UrlOf(0));
        var two = new MemberId(2);
        one.Transport.SetPeers([new Peer(two, [PeerNode.UrlOf(((IPEndPoint)listening.LocalEndPoint!).Port)])]);
        using RawPeer first = await RawPeer.AcceptAsync(listening);
        await first.AcceptHelloAsync(two);
        using RawPeer second = await RawPeer.AcceptAsync(listening);
        await second.AcceptHelloAsync(two);
        while (one.Outages.IsEmpty)
        {
            one.Transport.Send(MakeAppend(one.Id, two, 1, 100_000));
            Assert.That(one.Transport.QueuedBytes, Is.LessThan(bytesMax + 100_000));
            await Task.Yield();
        }

        await TestWait.UntilAsync(
            () => one.Log.Count("lost TCP streaming connection") == 2, "both connections are lost");
    }

    /// <summary>A member that cannot send its megabytes can still send heartbeats.</summary>
    [Test]
    public async Task Urgent_WhileTheBulkLaneIsBlocked_Arrives()
    {
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2);
        using var released = new ManualResetEventSlim();
        two.Taking = message =>
        {
            if (message.Kind == MessageKind.Append)
            {
                released.Wait(TestWait.Limit);
            }
        };
        one.SetPeersTo(two);
        for (int number = 1; number <= 200; number++)
        {
            one.Transport.Send(MakeAppend(one, two, number, 100_000));
        }

        one.Transport.Send(one.Urgent(two, 5));
        await TestWait.UntilAsync(() => two.Messages.Any(message => message.Round == 5), "the heartbeat arrived");
        Assert.That(Numbers(two, MessageKind.Append), Is.Empty);
        released.Set();
        await TestWait.UntilAsync(() => Numbers(two, MessageKind.Append).Length == 200, "the other messages arrived");
    }

    [Test]
    public async Task Metrics_UnderEtcdsNames_Count()
    {
        // A response counts only if it arrives before the next ping, which depends on the load of the machine.
        await using PeerNode one = PeerNode.Start(1, options => options with { Tick = TimeSpan.FromMilliseconds(300) });
        await using PeerNode two = PeerNode.Start(2);
        one.SetPeersTo(two);
        one.Transport.Send(MakeAppend(one, two, 1, 5000));
        await TestWait.UntilAsync(() => two.Messages.Count == 1, "the message arrived");
        await TestWait.UntilAsync(
            () => one.Sample("etcd_network_peer_round_trip_time_seconds_count{To=\"2\"}") > 1, "pongs");
        Assert.That(one.Sample("etcd_network_peer_sent_bytes_total{To=\"2\"}"), Is.GreaterThan(5000));
        Assert.That(two.Sample("etcd_network_peer_received_bytes_total{From=\"1\"}"), Is.GreaterThan(5000));
        await two.DisposeAsync();
        await TestWait.UntilAsync(
            () => one.Sample("etcd_network_peer_sent_failures_total{To=\"2\"}") > 0, "the lost connection is counted");
        await TestWait.UntilAsync(
            () => one.Sample("etcd_network_disconnected_peers_total{Local=\"1\",Remote=\"2\"}") == 1,
            "the outage is counted");
    }

    [Test]
    public async Task Connection_ThatCannotBeSecured_IsTriedAgain()
    {
        int incoming = 0;
        await using PeerNode one = PeerNode.Start(1);
        await using PeerNode two = PeerNode.Start(2, options => options with
        {
            SecureIncoming = (stream, _, _) => Interlocked.Increment(ref incoming) == 1
                ? throw new IOException("no certificate")
                : Task.FromResult(stream),
        });
        one.SetPeersTo(two);
        await SendUntilAsync(one, two, () => !two.Messages.IsEmpty);
        await two.Log.WaitForAsync("error=no certificate");
    }

    private static async Task SendUntilAsync(PeerNode from, PeerNode to, Func<bool> condition) =>
        await TestWait.UntilAsync(
            () =>
            {
                from.Transport.Send(from.Urgent(to, 3));
                return condition();
            },
            "a message");

    private static int[] Numbers(PeerNode node, MessageKind kind) =>
    [
        .. node.Messages.Where(message => message.Kind == kind)
            .Select(message => (int)(kind == MessageKind.Append ? message.Commit.Value : message.Round)),
    ];

    private static Message MakeAppend(PeerNode from, PeerNode to, int number, int bytes) =>
        MakeAppend(from.Id, to.Id, number, bytes);

    private static Message MakeAppend(MemberId from, MemberId to, int number, int bytes) => new()
    {
        Kind = MessageKind.Append,
        From = from,
        To = to,
        Term = new Term(1),
        Commit = new LogIndex(number),
        Entries = [new Entry(new LogIndex(number), new Term(1), EntryKind.Normal, Payload(bytes))],
    };

    private static byte[] Payload(int bytes)
    {
        var payload = new byte[bytes];
        for (int index = 0; index < bytes; index += 97)
        {
            payload[index] = (byte)(index % 251);
        }

        return payload;
    }
}
