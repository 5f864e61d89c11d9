using System.Text;
using System.Text.Json;
using Keelson.EtcdServer.Logging;
using Keelson.StoreServer.Logging;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.StoreServer.Tests.Logging;

/// <summary>Goal: every line is a JSON object in etcd's format, whatever is logged.</summary>
internal sealed class JsonLineLoggerTests
{
    private static readonly FakeTimeProvider Time = new(new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero));

    [Test]
    public void Line_HasEtcdsShape()
    {
        JsonElement line = Log(logger => logger.Ready("8e9e05c52164694d", ["http://localhost:2379"])).Single();
        Assert.Multiple(() =>
        {
            Assert.That(
                line.EnumerateObject().Select(member => member.Name),
                Is.EqualTo(new[] { "level", "ts", "caller", "msg", "local-member-id", "addresses" }));
            Assert.That(line.GetProperty("level").GetString(), Is.EqualTo("info"));
            Assert.That(line.GetProperty("ts").GetString(), Is.EqualTo("2026-01-02T03:04:05.000000Z"));
            Assert.That(line.GetProperty("msg").GetString(), Is.EqualTo("ready to serve client requests"));
            Assert.That(line.GetProperty("addresses")[0].GetString(), Is.EqualTo("http://localhost:2379"));
        });
    }

    [Test]
    public void Line_BelowTheLevel_IsNotWritten() =>
        Assert.That(Log(logger => logger.Ready("1", []), "warn"), Is.Empty);

    [Test]
    public void Line_WithTextOfAnyKind_StaysOneLine()
    {
        JsonElement line = Log(logger => logger.OptionWarning("a\n\"b\"\u0001" + new string('x', 9000))).Single();
        Assert.That(
            line.GetProperty("warning").GetString(), Does.StartWith("a\n\"b\"\u0001").And.Length.LessThan(5000));
    }

    [Test]
    public void Line_WithException_IncludesIt()
    {
        JsonElement line = Log(logger => logger.HandlerFailed("/a/B", new InvalidOperationException("why"))).Single();
        Assert.Multiple(() =>
        {
            Assert.That(line.GetProperty("error").GetString(), Is.EqualTo("why"));
            Assert.That(line.GetProperty("errorVerbose").GetString(), Does.Contain("InvalidOperationException"));
        });
    }

    [Test]
    public void Line_ForTheConsole_IsTextWithTheFactsBehindIt()
    {
        using var output = new MemoryStream();
        using var logger = new JsonLineLogger(output, "info", "test", Time) { IsConsole = true };
        logger.OptionWarning("x\ny");
        Assert.That(
            Encoding.UTF8.GetString(output.ToArray()),
            Is.EqualTo("2026-01-02T03:04:05.000000Z\twarn\ttest\toption\t{\"warning\":\"x\\ny\"}\n"));
    }

    private static JsonElement[] Log(Action<ILogger> act, string level = "info")
    {
        using var output = new MemoryStream();
        using var logger = new JsonLineLogger(output, level, "test", Time);
        act(logger);
        return [.. Encoding.UTF8.GetString(output.ToArray())
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => JsonElement.Parse(line))];
    }
}
