using System.Text.RegularExpressions;

namespace Keelson.Architecture;

/// <summary>Goal: a test can host everything in Hosting and Machines, with its own clock and output.</summary>
public sealed partial class HostingTests
{
    [Test]
    public void Sources_OfHosting_UseNoConsoleParserOrSystemClock() => Assert.That(
        from folder in (string[])["src/Hosting", "src/Machines"]
        from path in Repository.FilesBelow(folder, "*.cs")
        from match in Ambient().Matches(Repository.ReadText(path))
        select $"{path}: {match.Value}",
        Is.Empty,
        "take it from HostContext or from the options");

    [TestCase("await Task.Delay(Interval, stop);", true)]
    [TestCase("await Task.Delay(Interval, context.Time, stop);", false)]
    [TestCase("new CancellationTokenSource(timeout);", true)]
    [TestCase("new CancellationTokenSource(timeout, time);", false)]
    [TestCase("Console.Error.WriteLine();", true)]
    public void Sample_IsJudged(string code, bool isAmbient) =>
        Assert.That(Ambient().IsMatch(code), Is.EqualTo(isAmbient));

    [GeneratedRegex(@"\bConsole\.|CommandLine|TimeProvider\.System|Stopwatch|DateTime(Offset)?\.(Utc)?Now|TickCount"
        + @"|CancelAfter|Thread\.Sleep|new Timer\("
        + @"|(Task\.Delay|new CancellationTokenSource|new PeriodicTimer)\((?!\)|[^;]*,\s+[\w.]*[tT]ime\b)")]
    private static partial Regex Ambient();
}
