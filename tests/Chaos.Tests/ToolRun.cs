using Keelson.Chaos.Checking;
using Keelson.Chaos.Commands;
using Keelson.Chaos.Reporting;
using Keelson.Chaos.Targets;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>A command of the tool that has run in this process, and the report that it has left.</summary>
/// <param name="Files">The text of both files.</param>
internal sealed record ToolRun(int Code, RunRecord? Report, string Files)
{
    private const int RunsMax = 4;

    public IEnumerable<Guarantee> With(GuaranteeState state) =>
        Report!.Chaos.Single().Guarantees.Where(each => each.State == state).Select(static each => each.Guarantee);

    public static Task<ToolRun> OfAsync(string[] words, CancellationToken stopping = default) =>
        InFolderAsync(folder => VerifyCommand.RunAsync([.. words, "--report", folder], stopping));

    /// <summary>Runs <c>chaos</c> with options that the command line does not have.</summary>
    public static Task<ToolRun> OfAsync(ITarget target, ChaosOptions options) => InFolderAsync(async folder =>
    {
        var run = new RunRecord { Command = "" };
        run.Begin(folder);
        await TargetCommand.UseAsync(target, run, () => new ChaosRun(target, options, run).RunAsync(default), default);
        run.End(isInterrupted: false);
        return run.ExitCode;
    });

    /// <summary>
    /// Repeats a run that has violated nothing. On a busy machine, a short run may make too few calls to meet the error
    /// that was planted. A run that blames the wrong guarantee is not repeated.
    /// </summary>
    public static async Task<ToolRun> UntilViolatedAsync(Func<Task<ToolRun>> start)
    {
        ToolRun run = await start();
        for (int runs = 1; runs < RunsMax && !run.With(GuaranteeState.Violated).Any(); runs++)
        {
            run = await start();
        }

        return run;
    }

    /// <summary>Requires a violation with these words, which a few lines prove.</summary>
    public void AssertViolated(Guarantee broken, string summary)
    {
        Anomaly[] found = [.. Report!.Chaos.Single().Violations.Where(each => each.Guarantee == broken)];
        Assert.That(found.Select(static each => each.Summary), Has.Some.Contains(summary));
        Assert.That(found.Select(static each => each.Evidence.Count), Is.All.InRange(2, 4));
        Assert.That(Code, Is.EqualTo(1));
    }

    private static async Task<ToolRun> InFolderAsync(Func<string, Task<int>> command)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;
        int code = await command(folder);
        var run = new ToolRun(
            code,
            ReportFiles.Read(folder).SingleOrDefault(),
            string.Concat(Directory.GetFiles(folder).Select(File.ReadAllText)));
        Directory.Delete(folder, recursive: true);
        run.Report?.Errors.ForEach(TestContext.Out.WriteLine);
        return run;
    }
}
