using System.Diagnostics;
using System.Net.Sockets;
using Keelson.Processes;

namespace Keelson.Package.Tests.Releases;

/// <summary>A server in a directory of its own; killed when disposed.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly ChildProcess _process;

    /// <param name="line">Its arguments, in which @ stands for the directory.</param>
    public RunningProgram(string line)
    {
        string[] arguments = line.Replace("@", Folder, StringComparison.Ordinal).Split(' ');
        _process = new ChildProcess(new ProcessStartInfo(Build.Keelson[0], [.. Build.Keelson[1..], .. arguments]));
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public async Task WaitUntilReadyAsync()
    {
        Assert.That(await _process.WaitUntilAsync(IsReady, "ready line", TimeSpan.FromMinutes(2)), _process.Text);

        bool IsReady() => _process.Text.Split('\n').Any(
            static line => line == "ready" || line.Contains("ready to serve", StringComparison.Ordinal));
    }

    /// <summary>A client of the socket with that name in the directory.</summary>
    public HttpClient Connect(string name) => new(new SocketsHttpHandler
    {
        ConnectCallback = async (_, cancellation) =>
        {
            var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(Path.Combine(Folder, name)), cancellation);
            return new NetworkStream(socket, ownsSocket: true);
        },
    })
    {
        BaseAddress = new Uri("http://localhost"),
    };

    public void Dispose()
    {
        _process.Dispose();
        Directory.Delete(Folder, recursive: true);
    }
}
