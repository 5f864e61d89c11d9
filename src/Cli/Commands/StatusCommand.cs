using System.CommandLine;
using Keelson.Base.Codec;
using Keelson.Cli.Checkup;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson status</c>: the cluster's health, as this machine sees it.</summary>
internal static class StatusCommand
{
    public static Command Create()
    {
        Option<string> directory = MachineTool.DataDirectory();
        Option<string> timeout = RoleOptions.Text("--timeout", "3s", "How long each server may take to answer.")
            .Accepting(
                static text => GoDuration.TryParse(text, out TimeSpan time) && time is { Ticks: > 0, TotalHours: <= 1 },
                "a time of up to an hour, such as 500ms or 10s");
        var command = new Command("status", "What is well and what is not, and what to do; exits with 0 if all is.")
        {
            directory, timeout,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(async () =>
        {
            var survey = new MachineSurvey(
                Path.GetFullPath(flags.GetRequiredValue(directory)), flags.ReadDuration(timeout));
            IReadOnlyList<Finding> findings = MachineDiagnosis.Of(await survey.RunAsync());
            await Console.Out.WriteLineAsync(
                $"{string.Join('\n', findings)}\n\n{MachineDiagnosis.Summarize(findings)}");
            return findings.All(static one => one.Severity == FindingSeverity.Ok) ? ExitCode.Success : ExitCode.Failure;
        }));
        return command;
    }
}
