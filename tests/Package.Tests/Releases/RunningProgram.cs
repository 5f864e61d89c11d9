using System.Diagnostics;
using System.Net.Sockets;

namespace Keelson.Package.Tests.Releases;

/// <summary>A server of a build in a directory of its own; killed when disposed.</summary>
internal sealed class RunningProgram : IDisposable
{
    private readonly Process _process;
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<string> _printed = [];

    /// <param name="line">Its arguments, in which @ stands for the directory.</param>
    public RunningProgram(Build build, string line)
    {
        string[] arguments = line.Replace("@", Folder, StringComparison.Ordinal).Split(' ');
        _process = Process.Start(new ProcessStartInfo("dotnet", [build.Program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += Take;
        _process.ErrorDataReceived += Take;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    public string Folder { get; } = Directory.CreateTempSubdirectory("keelson-test-").FullName;

    public async Task WaitUntilReadyAsync()
    {
        await Task.WhenAny(_ready.Task, _process.WaitForExitAsync()).WaitAsync(TimeSpan.FromMinutes(2));
        Assert.That(_ready.Task.IsCompleted, () => string.Join('\n', _printed));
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
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private void Take(object sender, DataReceivedEventArgs line)
    {
        lock (_printed)
        {
            _printed.Add(line.Data ?? "");
        }

        if (line.Data is { } text && (text == "ready" || text.Contains("ready to serve", StringComparison.Ordinal)))
        {
            _ready.TrySetResult();
        }
    }
}
