using Keelson.Hosting.Status;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson status</c>: the cluster's health, as this machine sees it.</summary>
internal static class StatusCommand
{
    /// <summary>The timeout when slow servers are queried again.</summary>
    private static readonly TimeSpan PatientTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Long enough for an election.</summary>
    private static readonly TimeSpan RepeatDelay = TimeSpan.FromSeconds(2);

    public static Command Create()
    {
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Text(
            "--timeout", "3s", "Timeout for each server. If not set, slow servers are queried again.")
            .AcceptingDuration(
                static time => time is { Ticks: > 0, TotalHours: <= 1 },
                "a duration of up to an hour, such as 500ms or 10s");
        var command = new Command("status", "Show cluster health and suggest fixes; exit with 0 if healthy")
        {
            directory, timeout,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(async () =>
        {
            IReadOnlyList<Finding> findings = await DiagnoseAsync(
                new MachineFlags(flags.RootCommandResult.Command).All,
                flags.FindDataDirectory(directory),
                flags.ReadDuration(timeout),
                mayRepeat: flags.GetResult(timeout) is { Implicit: true });
            await Console.Out.WriteLineAsync(
                $"{string.Join('\n', findings)}\n\n{MachineDiagnosis.Summarize(findings)}");
            return findings.All(static finding => finding.Severity == FindingSeverity.Ok)
                ? ExitCode.Success
                : ExitCode.Failure;
        }));
        return command.WithExamples("""
            # Check the cluster from this machine
            keelson status --data-dir /var/lib/keelson
            """);
    }

    private static async Task<IReadOnlyList<Finding>> DiagnoseAsync(
        Option[] options, string directory, TimeSpan timeout, bool mayRepeat)
    {
        MachineFacts facts = await new MachineSurvey(directory, timeout, TimeProvider.System).RunAsync();
        if (mayRepeat && MachineDiagnosis.MayBeBusy(facts))
        {
            await Console.Error.WriteLineAsync("some parts are slow to respond; retrying");
            await Task.Delay(RepeatDelay);
            facts = await new MachineSurvey(directory, PatientTimeout, TimeProvider.System).RunAsync();
        }

        Finding[] settings = FormerMachine.In(directory).Unit is { } unit
            ? OverriddenKeys.Find(unit, flag => options.FindNamed(flag)?.FindPathKind())
            : [];
        return [.. MachineDiagnosis.Of(facts), .. settings];
    }
}
