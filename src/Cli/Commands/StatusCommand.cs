using Keelson.Base.Tasks;
using Keelson.Machines.Checks;
using Keelson.Machines.Installation;
using Keelson.Machines.Status;
using Keelson.Tools.Setup;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson status</c>: the cluster's health. A master asks every machine.</summary>
internal static class StatusCommand
{
    private static readonly TimeSpan FirstTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The timeout when slow servers are queried again.</summary>
    private static readonly TimeSpan PatientTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Long enough for an election.</summary>
    private static readonly TimeSpan RepeatDelay = TimeSpan.FromSeconds(2);

    /// <summary>Longer than the checks of a small cluster that works.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(5);

    public static Command Create()
    {
        Option<string> directory = Define.DataDirectory();
        Option<string> timeout = Define.Text(
            "--timeout", $"{FirstTimeout.TotalSeconds}s",
            "Timeout for each server. If not set, slow servers are queried again.")
            .AcceptingDuration(
                static time => time is { Ticks: > 0, TotalHours: <= 1 },
                "a duration of up to an hour, such as 500ms or 10s");
        Option<string> output = new Option<string>("--output", "-o") { Description = "Format: text or json." }
            .WithDefault("text").Accepting(static format => format is "text" or "json", "text or json");
        var command = new Command("status", "Show cluster health and suggest fixes; exit with 0 if healthy")
        {
            directory, timeout, output,
        };
        command.SetAction((flags, _) => ToolRunner.RunAsync(async () =>
        {
            TimeSpan? given = flags.GetResult(timeout) is { Implicit: true } ? null : flags.ReadDuration(timeout);
            StatusPage page = await DiagnoseAsync(flags, flags.FindDataDirectory(directory), given);
            await Console.Out.WriteLineAsync(flags.GetValue(output) == "json" ? page.ToJson() : page.ToText());
            return page.IsHealthy ? ExitCode.Success : ExitCode.Failure;
        }));
        return command.WithExamples("""
            # Check the cluster from this machine
            keelson status --data-dir /var/lib/keelson

            # Ask in a script whether a machine may stop now
            keelson status -o json | jq '.machines[] | select(.name == "m2").mayStop'
            """);
    }

    /// <param name="timeout">Null for the default, after which slow servers are asked again.</param>
    public static async Task<StatusPage> DiagnoseAsync(ParseResult flags, string directory, TimeSpan? timeout)
    {
        Option[] options = new MachineFlags(flags.RootCommandResult.Command).All;
        ProxyVariables.Adopt(directory);
        MachineFacts facts =
            await new MachineSurvey(directory, timeout ?? FirstTimeout, TimeProvider.System).RunAsync();
        if (timeout is null && MachineDiagnosis.MayBeBusy(facts))
        {
            await Console.Error.WriteLineAsync("some parts are slow to respond; retrying");
            await Task.Delay(RepeatDelay);
            facts = await new MachineSurvey(directory, PatientTimeout, TimeProvider.System).RunAsync();
        }

        facts = facts with
        {
            Checks = await CheckAsync(facts),
            LastError = facts is { IsInstalled: true, Runs: false }
                ? await new Systemctl(TimeProvider.System).FindLastErrorAsync(ServiceStart.Unit)
                : null,
        };
        Finding[] settings = FormerMachine.In(directory).Unit is { } unit
            ? OverriddenKeys.Find(unit, flag => options.FindNamed(flag)?.FindPathKind())
            : [];
        return new StatusPage(facts, [.. MachineDiagnosis.Of(facts), .. settings]);
    }

    private static async Task<CheckFacts?> CheckAsync(MachineFacts facts)
    {
        Task<CheckFacts?> checking = new CheckSurvey(facts, TimeProvider.System).RunAsync();
        await checking.WaitAtMost(QuietTime, TimeProvider.System);
        if (!checking.IsCompleted)
        {
            await Console.Error.WriteLineAsync("the machines are still trying the cluster's functions");
        }

        return await checking;
    }
}
