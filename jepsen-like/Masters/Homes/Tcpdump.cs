using System.Text;
using Keelson.Chaos.Masters.Machines;
using Keelson.Processes;

namespace Keelson.Chaos.Masters.Homes;

/// <summary>A capture of packets.</summary>
internal sealed class Tcpdump : IDisposable
{
    private readonly ChildProcess _process;
    private readonly string _file;

    /// <param name="prefix">What makes a command run on the machine that has the link.</param>
    public Tcpdump(string[] prefix, string link)
    {
        _file = Path.Combine(Sandbox.Folder, $"{link}.pcap");
        string[] line = [.. prefix, "tcpdump", "--immediate-mode", "-n", "-Z", "root", "-i", link, "-w", _file];
        _process = new ChildProcess(new(line[0], line[1..]));
    }

    public Task WaitUntilListeningAsync() => _process.WaitForLineAsync("listening on");

    /// <summary>Ends the capture, and returns its bytes as characters.</summary>
    public async Task<string> StopAsync()
    {
        _process.Terminate();
        (await _process.WaitForEndAsync()).RequireSuccess();
        return await File.ReadAllTextAsync(_file, Encoding.Latin1);
    }

    /// <summary>How many of the captured packets match a filter of pcap-filter(7).</summary>
    public int Count(string filter) =>
        Subprocess.Run("tcpdump", "-nq", "-Z", "root", "-r", _file, filter).RequireSuccess().Count('\n');

    public void Dispose() => _process.Dispose();
}
