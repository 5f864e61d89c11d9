using System.Net;
using System.Net.Sockets;

namespace Keelson.Cli.Tests.Units;

/// <summary>Goal: the journal gets each line with its priority, and nobody else does.</summary>
internal sealed class JournalTests
{
    [TestCase(true, "json", @"^<6>\{""level"":""info""", @"^<[23]>\{""level"":""(error|fatal)""")]
    [TestCase(true, "console", @"^<6>\S+\tinfo\t", @"^<[23]>\S+\t(error|fatal)\t")]
    [TestCase(false, "json", @"^\{""level"":""info""", @"^\{""level"":""(error|fatal)""")]
    public async Task StoreThatCannotStart_SaysSo(bool isJournal, string format, string first, string last)
    {
        using var journal = new TcpListener(IPAddress.Loopback, 0);
        journal.Start();
        // As systemd does it: standard error is a socket, and the variable has its inode.
        string script = $"exec 2<>/dev/tcp/127.0.0.1/{((IPEndPoint)journal.LocalEndpoint).Port}; "
            + $"JOURNAL_STREAM=8:{(isJournal ? "$(stat -L -c %i /proc/$$/fd/2)" : "1")} exec \"$@\"";
        string[] store = ["store", "--data-dir", "/dev/null/data", "--log-format", format];
        using var process =
            KeelsonProcess.StartWrapped("bash", ["-c", script, "-", .. KeelsonProcess.Program, .. store]);
        Assert.That(await process.WaitForExitAsync(), Is.EqualTo(1), () => process.Text);
        using TcpClient stream = await journal.AcceptTcpClientAsync();
        using var reader = new StreamReader(stream.GetStream());
        string[] lines = (await reader.ReadToEndAsync()).TrimEnd().Split('\n');
        Assert.That(lines, Has.Some.Match(first));
        Assert.That(lines[^1], Does.Match(last));
    }
}
