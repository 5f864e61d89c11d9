using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// A reader's machine (see machine.sh), with keelson in /usr/local/bin and the real peers in the path. Commands run as
/// root, in an empty home directory.
/// </summary>
internal sealed class PageMachine : IDisposable
{
    private const string Home = "/var/home";

    /// <summary>Where .NET is, and how eng/environment.sh tunes it. A native program ignores these.</summary>
    private static readonly string[] RuntimeSettings =
    [
        .. from name in (string[])["ROOT", "TieredPGO", "EnableWriteXorExecute", "TC_CallCountThreshold"]
           let value = Environment.GetEnvironmentVariable($"DOTNET_{name}")
           where value is not null
           select $"DOTNET_{name}={value}",
    ];

    private readonly string _peers = Path.GetDirectoryName(PeerPrograms.Etcdctl)!;
    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-machine-").FullName;
    private readonly List<RunningCommand> _terminals = [];
    private readonly string _name;
    private readonly Func<RunningCommand> _boot;
    private RunningCommand _supervisor;

    /// <param name="network">The file of its network namespace.</param>
    public PageMachine(string name, string network, bool runsPods)
    {
        _name = name;
        string script = Path.Combine(PeerPrograms.Root, "tests/Compatibility/Manual/machine.sh");
        Directory.CreateDirectory(_folder + Home);
        var variables = new Dictionary<string, string>
        {
            ["RUNS_PODS"] = runsPods ? "1" : "",
            ["SERVICE_VARIABLES"] = string.Join(' ', RuntimeSettings.Select(static setting => $"\"{setting}\"")),
            ["BUILD"] = Path.GetDirectoryName(PeerPrograms.Keelson()[^1])!,
        };
        _boot = () => RunningCommand.Start(
            "nsenter", [$"--net={network}", "unshare", "--mount", script, _folder, name], variables);
        _supervisor = _boot();
    }

    /// <summary>What a page has, and what the reader types instead: a token, or this machine's address.</summary>
    public Dictionary<string, string> Replacements { get; } = [];

    /// <summary>What the reader has typed earlier in the same terminal: variables and functions.</summary>
    public string[] Profile { get; set; } = [];

    /// <summary>The commands that were run, before replacements.</summary>
    public List<string> History { get; } = [];

    /// <summary>Waits for systemd, and installs the program.</summary>
    public void FinishBoot()
    {
        AwaitSystemd();
        Run("ln -sf /opt/keelson/keelson /usr/local/bin");
    }

    /// <summary>Kills all its processes, and boots it again. Its files stay as they were written.</summary>
    public void CutPower()
    {
        PullPlug();
        _supervisor.Dispose();
        _supervisor = _boot();
        AwaitSystemd();
    }

    /// <summary>Where the test reaches a file of the machine's home directory.</summary>
    public string PathOf(string file) => Path.Combine(_folder + Home, file);

    public void Write(string file, string text) => File.WriteAllText(PathOf(file), text);

    /// <summary>Runs commands in one shell, requires that all succeed, and returns their output.</summary>
    public string Run(params IEnumerable<string> commands) => Try(commands).RequireSuccess();

    /// <summary>Runs commands that may fail. The deadline is inside the machine, where it ends all of them.</summary>
    public ProcessResult Try(params IEnumerable<string> commands) =>
        RunningCommand.Run(
            "nsenter",
            [.. Entry(), "timeout", "--verbose", "115", .. Shell("", [.. Profile, .. commands])],
            deadline: TimeSpan.FromMinutes(2));

    /// <summary>Runs a section's commands, or these instead, and requires the output that the section shows.</summary>
    public void Follow(ManualPage section, IEnumerable<string>? commands = null) =>
        Assert.That(Run(commands ?? section.Commands).Split('\n'), Is.SupersetOf(section.Output));

    /// <summary>Repeats a command until it succeeds.</summary>
    public void Await(string command) => Run($"until {command}; do sleep 0.2; done");

    /// <summary>Runs a command in a terminal of its own, until it has printed the text.</summary>
    public RunningCommand Start(string command, string text = "")
    {
        string start = $"exec 2>&1; echo $$ >/run/terminal-{_terminals.Count}; exec ";
        var terminal = RunningCommand.Start("nsenter", [.. Entry(), .. Shell(start, [command])]);
        _terminals.Add(terminal);
        Assert.That(terminal.WaitForOutput(text), Is.True, command);
        return terminal;
    }

    /// <summary>Presses Ctrl+C, requires a clean exit, and returns all that the command printed.</summary>
    public string Interrupt(RunningCommand terminal)
    {
        Run($"kill -INT $(</run/terminal-{_terminals.IndexOf(terminal)})");
        return terminal.WaitForEnd().RequireSuccess();
    }

    /// <summary>What its terminals and services printed last.</summary>
    public string Describe() => string.Join(
        $"\n--- {_name}\n",
        [
            "",
            .. _terminals.Select(static terminal => string.Join('\n', terminal.Output.Split('\n').TakeLast(20))),
            Try("tail -n 20 /var/log/services").Output,
        ]);

    /// <summary>Kills all its processes at once.</summary>
    public void PullPlug()
    {
        if (!_supervisor.HasExited)
        {
            _supervisor.EndInput();
            _supervisor.WaitForEnd();
        }
    }

    public void Dispose()
    {
        PullPlug();
        _supervisor.Dispose();
        _terminals.ForEach(static terminal => terminal.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    private void AwaitSystemd() =>
        Assert.That(_supervisor.WaitForOutput("\n"), Is.True, () => $"{_name} does not boot: {_supervisor.Errors}");

    /// <summary>
    /// Drops the variables of the developer's shell, such as KUBECONFIG. A test that was started in the background
    /// ignores SIGINT, and so would its children.
    /// </summary>
    private string[] Entry() =>
    [
        "--all", "--target", _supervisor.Output.Trim(), "env", "-i", "--default-signal", $"HOME={Home}",
        $"PATH=/usr/local/bin:{_peers}:{Environment.GetEnvironmentVariable("PATH")}", EtcdctlTimeouts.DialSetting,
        .. RuntimeSettings,
    ];

    private string[] Shell(string start, string[] commands)
    {
        History.AddRange(commands);
        string script = Replacements.Aggregate(
            string.Join('\n', commands),
            static (text, pair) => text.Replace(pair.Key, pair.Value, StringComparison.Ordinal));
        return ["bash", "-eo", "pipefail", "-c", $"cd; {start}{script}"];
    }
}
