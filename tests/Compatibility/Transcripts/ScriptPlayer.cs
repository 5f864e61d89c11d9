using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Transcripts;

/// <summary>Plays the steps of a script with real programs, and shows what a user would see.</summary>
internal abstract class ScriptPlayer : IDisposable
{
    /// <summary>What runs in the background, by its name in the script.</summary>
    protected Dictionary<string, RunningCommand> Background { get; } = [];

    /// <summary>A directory of its own.</summary>
    protected string Folder { get; } = Directory.CreateTempSubdirectory("keelson-script-").FullName;

    /// <summary>Returns the step's output without parts that differ between runs.</summary>
    public IEnumerable<string> Play(ScriptStep step)
    {
        switch (step)
        {
            case ScriptStep.Run run:
                (string program, IReadOnlyDictionary<string, string>? environment) = Find(run.Offline);
                return Show(RunningCommand.Run(program, run.Arguments.Select(Fill), Fill(run.Input), environment));
            case ScriptStep.Start start:
                (program, environment) = Find(isOffline: false);
                RunningCommand command = RunningCommand.Start(program, start.Arguments.Select(Fill), environment);
                Background.Add(start.Name, command);
                command.Write(Fill(start.Input));
                return [];
            case ScriptStep.Await wait:
                Background[wait.Name].WaitForOutput(wait.Lines);
                return [];
            case ScriptStep.Until until:
                Watch(until);
                return [];
            case ScriptStep.End end:
                Background[end.Name].Kill();
                Background[end.Name].WaitForEnd();
                return Show(new ProcessResult(0, Background[end.Name].Output, Background[end.Name].Errors));
            default:
                throw new System.Diagnostics.UnreachableException();
        }
    }

    public void Dispose()
    {
        foreach (RunningCommand command in Background.Values)
        {
            command.Dispose();
        }

        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>The program that runs a step, and its environment.</summary>
    protected abstract (string Program, IReadOnlyDictionary<string, string>? Environment) Find(bool isOffline);

    /// <summary>Replaces placeholders such as {directory}.</summary>
    protected abstract string Fill(string text);

    /// <summary>Removes what differs between two runs.</summary>
    protected abstract string Normalize(string text);

    private void Watch(ScriptStep.Until until)
    {
        (string program, IReadOnlyDictionary<string, string>? environment) = Find(isOffline: false);
        using RunningCommand command = RunningCommand.Start(program, until.Arguments.Select(Fill), environment);
        Assert.That(command.WaitForOutput(until.Text), Is.True, () => $"{until.Line}\n{command.Errors}");
    }

    private IEnumerable<string> Show(ProcessResult result)
    {
        return
        [
            .. Lines(result.Output, "  "),
            .. Lines(result.Errors, "  ! "),
            .. result.ExitCode == 0 ? Array.Empty<string>() : [$"  exit {result.ExitCode}"],
        ];

        IEnumerable<string> Lines(string text, string margin) => Normalize(text)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => margin + line.TrimEnd());
    }
}
