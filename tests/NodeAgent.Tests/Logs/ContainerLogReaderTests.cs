using System.IO.Pipelines;
using System.Text;
using Keelson.NodeAgent.Logs;

namespace Keelson.NodeAgent.Tests.Logs;

/// <summary>
/// Goal: kubectl logs shows what its flags ask for. Expected values: kubernetes,
/// pkg/kubelet/kuberuntime/logs/logs_test.go.
/// </summary>
public sealed class ContainerLogReaderTests
{
    private const string Log = """
        2026-03-01T12:00:01.000000001Z stdout F one
        2026-03-01T12:00:02.1Z stderr P tw
        2026-03-01T12:00:02.2Z stderr F o
        not a line of a log
        2026-03-01T12:00:03Z stdout F three

        """;

    private string _path = null!;

    [SetUp]
    public void Write()
    {
        _path = Path.GetTempFileName();
        File.WriteAllText(_path, Log);
    }

    [TearDown]
    public void Delete() => File.Delete(_path);

    [TestCase(1, 99, "three\n")]
    [TestCase(99, 99, "one\ntwo\nthree\n")]
    [TestCase(99, 8, "o\nthree\n")]
    public void Tail_IsTheEnd(int lines, int bytes, string expected) =>
        Assert.That(ContainerLogTail.Read(_path, lines, bytes), Is.EqualTo(expected));

    [TestCase("", "one\ntwo\nthree\n")]
    [TestCase("tailLines=1", "three\n")]
    [TestCase("tailLines=0", "")]
    [TestCase("tailLines=99", "one\ntwo\nthree\n")]
    [TestCase("limitBytes=5", "one\nt")]
    [TestCase("sinceTime=2026-03-01T12:00:03Z", "three\n")]
    [TestCase("sinceSeconds=8", "two\nthree\n")]
    [TestCase("timestamps=true&tailLines=1", "2026-03-01T12:00:03Z three\n")]
    public async Task Options_ChooseAPart(string query, string expected)
    {
        var values =
            query.Split('&').ToDictionary(static item => item.Split('=')[0], static item => item.Split('=')[^1]);
        LogSelection options = LogSelection.Of(
            name => values.GetValueOrDefault(name, ""), new DateTimeOffset(2026, 3, 1, 12, 0, 10, TimeSpan.Zero));
        using var output = new MemoryStream();
        var writer = PipeWriter.Create(output, new StreamPipeWriterOptions(leaveOpen: true));
        await new ContainerLogReader(_path, options, TimeProvider.System).CopyAsync(
            writer, static () => Task.FromResult(false), CancellationToken.None);
        await writer.CompleteAsync();
        Assert.That(Encoding.UTF8.GetString(output.ToArray()), Is.EqualTo(expected));
    }

    [Test]
    public async Task Following_GoesOn_InTheNextFile_UntilTheContainerEnds()
    {
        using var output = new MemoryStream();
        var writer = PipeWriter.Create(output, new StreamPipeWriterOptions(leaveOpen: true));
        string renamed = _path + ".old";
        int looks = 0;
        var selection = new LogSelection { Follows = true, TailLines = 1 };
        await new ContainerLogReader(_path, selection, TimeProvider.System).CopyAsync(
            writer,
            () =>
            {
                looks++;
                if (looks == 2)
                {
                    File.AppendAllText(_path, "2026-03-01T12:00:04Z stdout F four\n");
                    File.Move(_path, renamed);
                    File.WriteAllText(_path, "2026-03-01T12:00:05Z stdout F five\n");
                }

                return Task.FromResult(looks < 4);
            },
            CancellationToken.None);
        await writer.CompleteAsync();
        File.Delete(renamed);
        Assert.That(Encoding.UTF8.GetString(output.ToArray()), Is.EqualTo("three\nfour\nfive\n"));
    }
}
