using System.IO.Pipes;
using System.Net;
using System.Net.Sockets;
using Keelson.Tools.Processes;

namespace Keelson.Cli.Tests;

/// <summary>Goal: a command sees a reply in its input, but neither waits for one nor consumes anything.</summary>
[Platform("Linux")]
internal sealed class WaitingInputTests
{
    [Test]
    public void Pipe_IsNeitherAwaitedNorConsumed()
    {
        using var input = new AnonymousPipeServerStream(PipeDirection.In);
        using var script = new AnonymousPipeClientStream(PipeDirection.Out, input.ClientSafePipeHandle);
        Assert.That(WaitingInput.PeekLine(input.SafePipeHandle), Is.Empty);

        script.Write("n\nmore\n"u8);

        Assert.That(WaitingInput.PeekLine(input.SafePipeHandle), Is.EqualTo("n"));
        Assert.That(input.ReadByte(), Is.EqualTo('n'));
    }

    [Test]
    public void Socket_IsNeitherAwaitedNorConsumed()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var script = new TcpClient("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port);
        using Socket input = listener.AcceptSocket();
        Assert.That(WaitingInput.PeekLine(input.SafeHandle), Is.Empty);

        script.Client.Send("no\n"u8);
        input.Poll(Timeout.InfiniteTimeSpan, SelectMode.SelectRead);

        Assert.That(WaitingInput.PeekLine(input.SafeHandle), Is.EqualTo("no"));
        Assert.That(input.Available, Is.EqualTo(3));
    }

    [Test]
    public void File_IsNotConsumed()
    {
        using var input = File.OpenHandle(
            Path.GetTempFileName(), FileMode.Open, FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
        RandomAccess.Write(input, "n\nmore\n"u8, 0);

        string[] lines = [WaitingInput.PeekLine(input), WaitingInput.PeekLine(input)];

        Assert.That(lines, Is.All.EqualTo("n"));
    }
}
