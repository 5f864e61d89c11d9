using Keelson.Rpc.Server;
using Keelson.Rpc.Server.Connections;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;

namespace Keelson.Rpc.Tests;

/// <summary>A client that reads keeps its connection, however much is waiting for it.</summary>
public sealed class ConnectionMemoryTests
{
    private const int Much = 1 << 20;
    private const int Hour = 3_600_000;

    [TestCase(Much, 0, true)]
    [TestCase(Much, Hour, false, Description = "it has not waited for so long")]
    [TestCase(1000, 0, false, Description = "not worth a connection")]
    public async Task EndIfStuck_ClientDoesNotRead_ClosesItsConnection(int waiting, int timeout, bool isClosed)
    {
        AdmissionGate responses = AnswerMemory.Within(0);
        using var pool = new BlockPool(0, responses);
        await using var connection = new DefaultConnectionContext();
        using var memory = new ConnectionMemory(pool, observer: null) { Connection = connection };
        memory.Hold(waiting);
        Assert.That(responses.Capacity - responses.Free, Is.EqualTo(waiting));
        memory.EndIfStuck(timeout);
        int timeoutForClosing = isClosed ? 10_000 : 0;
        Assert.That(
            () => connection.ConnectionClosed.IsCancellationRequested,
            Is.EqualTo(isClosed).After(timeoutForClosing, 1));
        memory.Free(waiting);
        Assert.That(responses.Free, Is.EqualTo(responses.Capacity));
    }

    [Test]
    public async Task Hold_FarTooMuchIsWaiting_ClosesTheConnectionWithMostCalls()
    {
        var options = new HttpServerOptions { Listen = [], UnsentAnswers = AnswerMemory.Within(0) };
        var gate = new ConnectionGate(10, observer: null);
        using var stuck = new StuckClients(options, gate);
        using var pool = new BlockPool(0, options.UnsentAnswers);
        await using var large = new DefaultConnectionContext();
        await using var many = new DefaultConnectionContext();
        ConnectionMemory list = Open(large);
        ConnectionMemory calls = Open(many);
        list.Hold(options.UnsentAnswers.Capacity / 2);
        for (int call = 0; call < 1000; call++)
        {
            calls.EnterCall();
        }

        Assert.That(calls.IsEnded, Is.False, "many calls are allowed while there is memory");
        list.Hold(options.UnsentAnswers.Capacity);
        Assert.That(
            (list.IsEnded, calls.IsEnded),
            Is.EqualTo((false, true)),
            "a slow reader of a long response keeps its connection");
        // Another thread closes the connection, which must not be disposed yet.
        Assert.That(() => many.ConnectionClosed.IsCancellationRequested, Is.True.After(10_000, 1));

        ConnectionMemory Open(DefaultConnectionContext connection)
        {
            var memory = new ConnectionMemory(pool, observer: null, stuck) { Connection = connection };
            connection.Features.Set<IMemoryPoolFeature>(memory);
            gate.Add(connection);
            return memory;
        }
    }
}
