using System.IO.Pipelines;
using Keelson.Rpc.Server.Connections;

namespace Keelson.Rpc.Tests;

/// <summary>
/// Goal: all bytes arrive in order. A slow client makes its server wait, but one that has disconnected does not.
/// </summary>
public sealed class GatheringWriterTests
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(10);

    [Test]
    public async Task Flush_WhileAnotherIsWritten_GoesWithTheNextOne()
    {
        using var stream = new SlowStream();
        var writer = new GatheringWriter(stream);
        await WriteAsync(writer, "one ");
        await stream.Begun.WaitAsync(TimeLimit);
        await WriteAsync(writer, "two ");
        await WriteAsync(writer, "three");
        stream.Go.SetResult();
        await writer.CompleteAsync().AsTask().WaitAsync(TimeLimit);
        Assert.That(stream.Writes, Is.EqualTo(["one ", "two three"]));
    }

    [Test]
    public async Task Flush_WithMuchUnsent_WaitsUntilItIsRead()
    {
        using var stream = new SlowStream();
        var writer = new GatheringWriter(stream);
        ValueTask<FlushResult> first = WriteAsync(writer, new string('a', 100_000));
        Assert.That(first.IsCompleted, Is.False);
        stream.Go.SetResult();
        Assert.That((await first.AsTask().WaitAsync(TimeLimit)).IsCompleted, Is.False);
        Assert.That(stream.Writes.Sum(text => text.Length), Is.EqualTo(100_000));
    }

    [Test]
    public async Task Flush_ToADisconnectedClient_ReportsIt()
    {
        using var stream = new SlowStream();
        var writer = new GatheringWriter(stream);
        stream.Go.SetException(new IOException("gone"));
        await WriteAsync(writer, "one");
        await stream.Begun.WaitAsync(TimeLimit);
        Assert.That(async () => (await WriteAsync(writer, "two")).IsCompleted, Is.True.After(30_000, 10));
        await writer.CompleteAsync().AsTask().WaitAsync(TimeLimit);
        Assert.That(stream.Writes, Is.Empty);
    }

    [Test]
    public async Task GetMemory_AgainWhileALargerWriteIsSent_IsTheSameMemory()
    {
        using var stream = new SlowStream();
        var writer = new GatheringWriter(stream);
        await WriteAsync(writer, "small");
        await stream.Begun.WaitAsync(TimeLimit);
        await WriteAsync(writer, new string('a', 40_000));

        Memory<byte> first = writer.GetMemory();
        stream.Go.SetResult();
        Assert.That(() => stream.Writes.Count, Is.EqualTo(2).After(30_000, 5));

        Assert.That(writer.GetMemory().Equals(first), Is.True);
    }

    private static ValueTask<FlushResult> WriteAsync(GatheringWriter writer, string text)
    {
        writer.Write(System.Text.Encoding.ASCII.GetBytes(text));
        return writer.FlushAsync();
    }

    /// <summary>Blocks the first write until the test allows it, and records all writes.</summary>
    private sealed class SlowStream : MemoryStream
    {
        private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Begun => _begun.Task;

        public TaskCompletionSource Go { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public List<string> Writes { get; } = [];

        public override async ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _begun.TrySetResult();
            await Go.Task;
            Writes.Add(System.Text.Encoding.ASCII.GetString(buffer.Span));
        }
    }
}
