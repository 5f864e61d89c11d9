using System.Diagnostics;

namespace Keelson.Compatibility.Processes;

/// <summary>A peer or the program, in an environment that the developer's own settings of etcd do not reach.</summary>
internal sealed class RunningCommand(ProcessStartInfo start) : ChildProcess(start)
{
    /// <param name="command">The program and its arguments.</param>
    /// <param name="environment">Further variables.</param>
    public static RunningCommand Start(
        string[] command, IReadOnlyDictionary<string, string>? environment = null) =>
        Start(command[0], command[1..], environment);

    public static RunningCommand Start(
        string program, IEnumerable<string> arguments, IReadOnlyDictionary<string, string>? environment = null)
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardInput = true };
        foreach (string name in start.Environment.Keys.Where(IsPeerSetting).ToList())
        {
            start.Environment.Remove(name);
        }

        foreach ((string name, string value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        EtcdctlTimeouts.Raise(start.Environment, start.ArgumentList);
        return new RunningCommand(start);
    }

    /// <summary>Runs a program to its end.</summary>
    public static ProcessResult Run(
        string program,
        IEnumerable<string> arguments,
        string input = "",
        IReadOnlyDictionary<string, string>? environment = null,
        TimeSpan? deadline = null)
    {
        // etcdctl and kubectl live for a moment, a tenth of which Go's garbage collector and its threads would take.
        var variables = new Dictionary<string, string>(environment ?? new Dictionary<string, string>())
        {
            ["GOGC"] = "off",
            ["GOMAXPROCS"] = "1",
        };
        using RunningCommand command = Start(program, arguments, variables);
        command.Write(input);
        command.EndInput();
        return command.WaitForEnd(deadline);
    }

    /// <summary>Waits until the program printed <paramref name="lines"/> lines.</summary>
    public void WaitForOutput(int lines) =>
        Assert.That(WaitUntil(() => Output.Count('\n') >= lines, $"{lines} lines"), () => $"it ended early:\n{Text}");

    /// <summary>Waits for a text on standard error; false if the program exits before.</summary>
    public bool WaitForErrors(string text) => WaitUntil(() => Errors.Contains(text, StringComparison.Ordinal), text);

    /// <summary>The same for standard output.</summary>
    public bool WaitForOutput(string text) => WaitUntil(() => Output.Contains(text, StringComparison.Ordinal), text);

    private static bool IsPeerSetting(string name) => name.StartsWith("ETCD", StringComparison.Ordinal);

    private bool WaitUntil(Func<bool> condition, string expected) =>
        WaitUntilAsync(condition, expected).GetAwaiter().GetResult();
}
