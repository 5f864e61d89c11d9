using System.Net.Sockets;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Tests;

/// <summary>
/// A read that waits ends exactly once: by bytes, by the other side, by its token or by a closed socket.
/// </summary>
public sealed class PolledStreamTests
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    [Test]
    public async Task Read_ThatContinuesAtOnce_GoesOnOnTheThreadThatWaited()
    {
        using Pair pair = await Pair.ConnectAsync(SocketPoller.Clients);
        Assert.That(await Task.Run(() => ThreadAfterReadAsync(pair)), Is.Not.EqualTo("keelson sockets"));
        pair.Stream.ContinuesAtOnce = true;
        Assert.That(await Task.Run(() => ThreadAfterReadAsync(pair)), Is.EqualTo("keelson sockets"));
    }

    [Test]
    public async Task Reads_OfManyStreams_GetAllBytesInOrder([Values] bool isPolled)
    {
        const int Rounds = 500;
        await Parallel.ForAsync(0, 32, async (number, cancellation) =>
        {
            using Pair pair = await Pair.ConnectAsync(isPolled);
            pair.Stream.ContinuesAtOnce = number % 2 == 0;
            var buffer = new byte[sizeof(int)];
            for (int round = 0; round < Rounds; round++)
            {
                ValueTask<int> read = pair.Stream.ReadAsync(buffer, cancellation);
                await pair.Client.SendAsync(BitConverter.GetBytes(round), cancellation);
                Assert.That(await read.AsTask().WaitAsync(TimeLimit, cancellation), Is.EqualTo(sizeof(int)));
                Assert.That(BitConverter.ToInt32(buffer), Is.EqualTo(round));
            }
        });
    }

    [Test]
    public async Task Read_ThatIsCancelled_LeavesTheBytesToTheNextOne([Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        using var source = new CancellationTokenSource();
        var buffer = new byte[8];
        Task<int> read = pair.Stream.ReadAsync(buffer, source.Token).AsTask();
        await source.CancelAsync();
        Assert.That(async () => await read.WaitAsync(TimeLimit), Throws.InstanceOf<OperationCanceledException>());
        await pair.Client.SendAsync(new byte[3]);
        Assert.That(await pair.Stream.ReadAsync(buffer).AsTask().WaitAsync(TimeLimit), Is.EqualTo(3));
    }

    [Test]
    public async Task Read_WithoutABuffer_WaitsForBytesAndTakesNone([Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        Task<int> read = pair.Stream.ReadAsync(Memory<byte>.Empty).AsTask();
        Assert.That(read.IsCompleted, Is.False);
        await pair.Client.SendAsync(new byte[3]);
        Assert.That(await read.WaitAsync(TimeLimit), Is.Zero);
        Assert.That(await pair.Stream.ReadAsync(new byte[8]).AsTask().WaitAsync(TimeLimit), Is.EqualTo(3));
    }

    [Test]
    public async Task Read_WhenTheOtherSideEnds_Ends([Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        Task<int> read = pair.Stream.ReadAsync(new byte[8]).AsTask();
        pair.Client.Shutdown(SocketShutdown.Send);
        Assert.That(await read.WaitAsync(TimeLimit), Is.Zero);
    }

    /// <summary>Both arrive as one event, and the read of the bytes does not fill its buffer.</summary>
    [Test]
    public async Task Read_AfterTheLastBytesCameWithTheEnd_Ends([Values] bool hasWaited, [Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        if (hasWaited)
        {
            await ThreadAfterReadAsync(pair);
        }

        await pair.Client.SendAsync(new byte[3]);
        pair.Client.Shutdown(SocketShutdown.Send);
        Assert.That(await pair.Stream.ReadAsync(new byte[8]).AsTask().WaitAsync(TimeLimit), Is.EqualTo(3));
        Assert.That(await pair.Stream.ReadAsync(new byte[8]).AsTask().WaitAsync(TimeLimit), Is.Zero);
        Assert.That(await pair.Stream.ReadAsync(new byte[8]).AsTask().WaitAsync(TimeLimit), Is.Zero);
    }

    [Test]
    public async Task Reads_OfBytesThatArriveMeanwhile_MissNone([Values] bool continuesAtOnce, [Values] bool isPolled)
    {
        const int Sends = 20_000;
        using Pair pair = await Pair.ConnectAsync(isPolled);
        pair.Stream.ContinuesAtOnce = continuesAtOnce;
        var reading = Task.Run(async () =>
        {
            var buffer = new byte[10];
            for (int left = 3 * Sends; left > 0;)
            {
                left -= await pair.Stream.ReadAsync(buffer);
            }
        });
        for (int send = 0; send < Sends; send++)
        {
            await pair.Client.SendAsync(new byte[3]);
        }

        await reading.WaitAsync(TimeLimit);
    }

    [Test]
    public async Task TryDefer_ByWorkThatBlocks_LeavesThreadsForTheSockets()
    {
        var poller = new SocketPoller(threads: 3);
        using Pair first = await Pair.ConnectAsync(poller);
        using Pair second = await Pair.ConnectAsync(poller);
        using var work = new BlockingWork();
        Assert.That(PolledStream.TryDefer(work), Is.False, "this thread reads no sockets");

        Assert.That(await Task.Run(() => DeferAfterReadAsync(first, work)), Is.True);
        await work.Begun.WaitAsync(TimeLimit);
        Assert.That(await Task.Run(() => DeferAfterReadAsync(first, work)), Is.False, "a reserved thread reads");
        Assert.That(await Task.Run(() => DeferAfterReadAsync(second, work)), Is.False);
    }

    [Test]
    public async Task Read_WhenTheSocketIsClosedHere_Fails([Values] bool isAborted, [Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        Task<int> read = pair.Stream.ReadAsync(new byte[8]).AsTask();
        if (isAborted)
        {
            pair.Stream.Socket.Close(timeout: 0);
            pair.Stream.Abort();
        }
        else
        {
            await pair.Stream.DisposeAsync();
        }

        Assert.That(async () => await read.WaitAsync(TimeLimit), Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task Read_WhenAbortedOnAnOpenSocket_Fails([Values] bool isPolled)
    {
        using Pair pair = await Pair.ConnectAsync(isPolled);
        using var source = new CancellationTokenSource();
        Task<int> read = pair.Stream.ReadAsync(new byte[8], source.Token).AsTask();
        pair.Stream.Abort();
        Assert.That(async () => await read.WaitAsync(TimeLimit), Throws.InstanceOf<IOException>());
    }

    [Test]
    public async Task Reads_WithMoreAtHand_LetOthersHaveTheThread()
    {
        const int Count = 100_000;
        var poller = new SocketPoller(threads: 1);
        using Pair busy = await Pair.ConnectAsync(poller);
        using Pair other = await Pair.ConnectAsync(poller);
        busy.Stream.ContinuesAtOnce = other.Stream.ContinuesAtOnce = true;
        Task<int> waiting = other.Stream.ReadAsync(new byte[1]).AsTask();
        Task<int>? reading = null;
        // Without the test's context, to which it would return.
        await Task.Run(() => { reading = ReadUntilOtherAsync(); });
        await busy.Client.SendAsync(new byte[Count]);
        Assert.That(await reading!.WaitAsync(TimeLimit), Is.LessThan(Count));

        async Task<int> ReadUntilOtherAsync()
        {
            var buffer = new byte[1];
            int read = await busy.Stream.ReadAsync(buffer);
            other.Client.Send(buffer);
            while (read < Count && !waiting.IsCompleted)
            {
                read += await busy.Stream.ReadAsync(buffer);
            }

            return read;
        }
    }

    private static async Task<string?> ThreadAfterReadAsync(Pair pair)
    {
        ValueTask<int> read = pair.Stream.ReadAsync(new byte[1]);
        Task<string?> thread = ThreadAfterAsync(read);
        await pair.Client.SendAsync(new byte[1]);
        return await thread.WaitAsync(TimeLimit);
    }

    private static async Task<string?> ThreadAfterAsync(ValueTask<int> read)
    {
        await read;
        return Thread.CurrentThread.Name;
    }

    private static async Task<bool> DeferAfterReadAsync(Pair pair, IThreadPoolWorkItem work)
    {
        var deferred = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        async Task ReadAsync()
        {
            await pair.Stream.ReadExactlyAsync(new byte[1]);
            deferred.SetResult(PolledStream.TryDefer(work));
        }

        pair.Stream.ContinuesAtOnce = true;
        _ = ReadAsync();
        await pair.Client.SendAsync(new byte[1]);
        return await deferred.Task.WaitAsync(TimeLimit);
    }

    /// <summary>Blocks its thread until it is disposed.</summary>
    private sealed class BlockingWork : IThreadPoolWorkItem, IDisposable
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private volatile bool _isDisposed;

        public Task Begun => _begun.Task;

        public void Execute()
        {
            _begun.SetResult();
            SpinWait.SpinUntil(() => _isDisposed);
        }

        public void Dispose() => _isDisposed = true;
    }

    private sealed record Pair(PolledStream Stream, Socket Client) : IDisposable
    {
        public static Task<Pair> ConnectAsync(bool isPolled) => ConnectAsync(isPolled ? SocketPoller.Clients : null);

        /// <param name="poller">Null for the reads of Windows and macOS.</param>
        public static async Task<Pair> ConnectAsync(SocketPoller? poller)
        {
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await client.ConnectAsync(listener.LocalEndpoint);
            Socket accepted = await listener.AcceptSocketAsync();
            return new Pair(new PolledStream(accepted, ownsSocket: true, poller), client);
        }

        public void Dispose()
        {
            Stream.Dispose();
            Client.Dispose();
        }
    }
}
