using Keelson.Chaos.Checking;
using Keelson.Chaos.Commands;
using Keelson.Chaos.Reporting;
using NUnit.Framework;

namespace Keelson.Chaos.Tests;

/// <summary>A command of the tool that has run in this process, and the report that it has left.</summary>
/// <param name="Files">The text of both files.</param>
internal sealed record ToolRun(int Code, RunRecord? Report, string Files)
{
    public IEnumerable<Guarantee> With(GuaranteeState state) =>
        Report!.Chaos.Single().Guarantees.Where(each => each.State == state).Select(static each => each.Guarantee);

    public static async Task<ToolRun> OfAsync(string[] words, CancellationToken stopping = default)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-chaos-").FullName;
        int code = await VerifyCommand.RunAsync([.. words, "--report", folder], stopping);
        var run = new ToolRun(
            code,
            ReportFiles.Read(folder).SingleOrDefault(),
            string.Concat(Directory.GetFiles(folder).Select(File.ReadAllText)));
        Directory.Delete(folder, recursive: true);
        run.Report?.Errors.ForEach(TestContext.Out.WriteLine);
        return run;
    }
}
