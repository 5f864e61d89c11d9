using System.Text;
using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Keelson.Rpc.Server.Http2;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Keelson.Rpc.Tests.Http2;

/// <summary>Who sends what others write meanwhile.</summary>
public sealed class FrameSenderTests
{
    private const int Frames = 100;

    [Test]
    public async Task Write_WhileOthersWriteMoreAndMore_Returns()
    {
        using var transport = new BusyTransport();
        var sender = new FrameSender(transport, Encoding.Latin1) { Emptied = static () => { } };
        transport.Written = () => sender.WriteNumber(FrameType.WindowUpdate, 0, 1);
        var caller = new Thread(() => sender.WriteNumber(FrameType.WindowUpdate, 0, 1));
        caller.Start();
        caller.Join();
        await sender.DrainAsync();
        Assert.That(transport.Threads, Has.Count.EqualTo(Frames));
        Assert.That(transport.Threads.Count(thread => thread == caller), Is.LessThan(Frames / 2));
    }

    [Test]
    public void Write_InAGroup_LeavesInOneWriteAtItsEnd()
    {
        using var transport = new BusyTransport();
        var sender = new FrameSender(transport, Encoding.Latin1) { Emptied = static () => { }, JoinsGroups = true };
        using (SendGroup.Open())
        {
            sender.WriteNumber(FrameType.WindowUpdate, 0, 1);
            using (SendGroup.Open())
            {
                sender.WriteNumber(FrameType.WindowUpdate, 0, 2);
            }

            Assert.That(transport.Threads, Is.Empty);
        }

        Assert.That(transport.Threads, Is.EqualTo([Thread.CurrentThread]));
    }

    [Test]
    public async Task Acknowledge_WhileAResponseIsExpected_LeavesWithIt()
    {
        using var transport = new BusyTransport();
        var options = new HttpServerOptions { Listen = [] };
        using var blocks = new BlockPool(0, options.UnsentAnswers);
        using var memory = new ConnectionMemory(blocks, observer: null);
        await using var context = new DefaultConnectionContext();
        context.Features.Set<IMemoryPoolFeature>(memory);
        var connection = new Http2Connection(context, transport, options, static _ => null!);
        var stream = new Http2Stream<object>(connection, null!);
        stream.Prepare(1);
        FrameSender sender = connection.Sender;
        sender.Add(stream);

        sender.Hold();
        sender.Acknowledge(new byte[8]);
        sender.ExpectResponse(stream);
        Assert.That(sender.Release(), Is.True);
        Assert.That(transport.Threads, Is.Empty);

        sender.Send(stream, isLast: true);
        Assert.That(transport.Threads, Has.Count.EqualTo(1));

        sender.Hold();
        sender.Acknowledge(new byte[8]);
        Assert.That(sender.Release(), Is.False, "no response is expected any more");
        Assert.That(transport.Threads, Has.Count.EqualTo(2));
    }

    /// <summary>Takes everything at once, and during each write there is another frame.</summary>
    private sealed class BusyTransport : MemoryStream
    {
        public Action Written { get; set; } = static () => { };

        public List<Thread> Threads { get; } = [];

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            Threads.Add(Thread.CurrentThread);
            if (Threads.Count < Frames)
            {
                Written();
            }

            return default;
        }
    }
}
