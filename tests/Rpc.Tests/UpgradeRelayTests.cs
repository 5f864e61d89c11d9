using System.IO.Pipelines;
using Keelson.Rpc.Server;

namespace Keelson.Rpc.Tests;

/// <summary>Goal: the end of a server's output reaches the user, whatever becomes of the user's input.</summary>
public sealed class UpgradeRelayTests
{
    [Test]
    public async Task Input_ForAServerThatIsDisposedOf_IsDropped()
    {
        (Pipe input, Pipe output, Pipe shown) = (new(), new(), new());
        await input.Writer.WriteAsync("late"u8.ToArray());
        await using var user = new Duplex(input, shown);
        await using var server = new Duplex(output, sent: null);

        Task passing = UpgradeRelay.PassAsync(user, server, CancellationToken.None);
        await output.Writer.WriteAsync("last"u8.ToArray());
        await output.Writer.CompleteAsync();
        await passing;

        Assert.That(shown.Reader.TryRead(out ReadResult read));
        Assert.That(read.Buffer.ToArray(), Is.EqualTo("last"u8.ToArray()));
    }

    /// <param name="sent">What is written; null if that has been disposed of.</param>
    private sealed class Duplex(Pipe received, Pipe? sent) : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            received.Reader.AsStream().ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            ObjectDisposedException.ThrowIf(sent is null, this);
            return sent.Writer.AsStream().WriteAsync(buffer, cancellationToken);
        }
    }
}
