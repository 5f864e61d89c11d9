using System.Text.RegularExpressions;
using Keelson.Chaos.Clients;
using Keelson.Chaos.Faults;
using Keelson.Processes;

namespace Keelson.Chaos.Histories;

/// <summary>A machine with a volume, a unit's flags, and a service manager that restarts what exits.</summary>
internal sealed partial class Machine(string name, string address, string folder, StoreProgram program, RunClock clock)
    : IDisposable
{
    public const int ClientPort = 12_479;
    public const string DefaultToken = "etcd-cluster";

    private const string PeerFlag = " --peer-url ";

    private static readonly TimeSpan RestartDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private ChildProcess? _process;
    private TimeSpan? _exited;
    private volatile string? _generation;
    private volatile string? _advice;
    private volatile string? _lastResort;
    private volatile string _complaint = "";

    public string Name => name;

    public string Address => address;

    public MemberCalls Calls { get; } = StoreProgram.Connect(name, $"http://{address}:{ClientPort}");

    public string ClientUrl => $"http://{address}:{ClientPort}";

    public int PeerPort { get; set; } = ClientPort + 1;

    public string PeerUrl => $"http://{address}:{PeerPort}";

    public string Data => Path.Combine(folder, name);

    /// <summary>Changes whenever an operator replaces the contents of <see cref="Data"/>.</summary>
    public Guid Volume { get; set; } = Guid.NewGuid();

    public string InitialCluster { get; set; } = "";

    public string InitialState { get; set; } = "new";

    public string Token { get; set; } = DefaultToken;

    public IReadOnlyList<string> MoreFlags { get; set; } = [];

    /// <summary>As the cluster last listed it.</summary>
    public bool IsLearner { get; set; }

    /// <summary>Whether a person has removed it, and has run no command on it since.</summary>
    public bool IsRemoved { get; set; }

    public bool IsOn => _process is not null;

    /// <summary>What the process has logged: empty for a release without generations, null before that line.</summary>
    public string? Generation => _generation;

    public string LastComplaint => _complaint;

    public void Start()
    {
        lock (_lock)
        {
            (_advice, _lastResort, _complaint) = (null, null, "");
            Launch();
        }
    }

    public void Kill()
    {
        lock (_lock)
        {
            _process?.Dispose();
            (_process, _advice, _lastResort) = (null, null, null);
        }
    }

    /// <summary>The service manager's round.</summary>
    public void Supervise()
    {
        lock (_lock)
        {
            if (_process is not { HasExited: true })
            {
                return;
            }

            _exited ??= clock.Now;
            if (clock.Now - _exited >= RestartDelay)
            {
                clock.Log($"{name} has exited with code {_process.WaitForEnd().ExitCode}");
                Launch();
            }
        }
    }

    /// <summary>
    /// The words after <c>keelson store</c> of the command that it has printed since it is on. An alarm's command is
    /// only for a member whose generation the operator has given up, and nobody runs a command that names a machine of
    /// another cluster.
    /// </summary>
    public string? FindAdvice(Site site)
    {
        string? advice = _advice ?? (_generation is { } own && own != site.Generation ? _lastResort : null);
        return advice?.Split(PeerFlag) is [_, var peer] && !site.Members.Exists(member => member.PeerUrl == peer)
            ? null
            : advice;
    }

    public void ForgetAdvice() => (_advice, _lastResort) = (null, null);

    public void Pause() => Signal("STOP");

    public void Resume() => Signal("CONT");

    /// <summary>Kills it, and destroys its data.</summary>
    public void Wipe()
    {
        Kill();
        Volume = Guid.NewGuid();
        if (Directory.Exists(Data))
        {
            Directory.Delete(Data, recursive: true);
        }
    }

    public void Dispose()
    {
        Kill();
        Calls.Dispose();
    }

    [GeneratedRegex("\"generation\":\"([^\"]+)\"")]
    private static partial Regex GenerationField();

    [GeneratedRegex("`keelson store (rejoin [^`]+)`")]
    private static partial Regex PrintedCommand();

    private void Signal(string signal)
    {
        lock (_lock)
        {
            _process?.Signal(signal);
        }
    }

    private void Launch()
    {
        string[] flags =
        [
            $"--name={name}", $"--data-dir={Data}", $"--listen-client-urls={ClientUrl}",
            $"--advertise-client-urls={ClientUrl}", $"--listen-peer-urls={PeerUrl}",
            $"--initial-advertise-peer-urls={PeerUrl}", $"--initial-cluster={InitialCluster}",
            $"--initial-cluster-state={InitialState}", $"--initial-cluster-token={Token}", .. MoreFlags,
        ];
        _process?.Dispose();
        (_process, _generation, _exited) = (null, null, null);
        Append($"started with {string.Join(' ', flags)}");
        _process = new ChildProcess(program.Server(flags), (line, _) => Read(line));
    }

    private void Append(string line) =>
        File.AppendAllText($"{Data}.log", $"{clock.Now.TotalSeconds,6:0.0} s  {line}\n");

    private void Read(string line)
    {
        if (line.Contains("\"starting local member\"", StringComparison.Ordinal))
        {
            (_generation, _lastResort) = (GenerationField().Match(line).Groups[1].Value, null);
        }

        // A member that was told to rejoin repeats that advice before its next one. JSON may escape backticks.
        string advice = line[Math.Max(0, line.IndexOf("To cancel the request to rejoin", StringComparison.Ordinal))..];
        if (PrintedCommand().Match(advice.Replace("\\u0060", "`", StringComparison.Ordinal)) is { Success: true } found)
        {
            bool isAlarm = line.Contains("so neither stops", StringComparison.Ordinal);
            string command = found.Groups[1].Value;
            (_advice, _lastResort) = isAlarm ? (_advice, command) : (command, _lastResort);
        }

        if (!line.Contains("\"level\":\"info\"", StringComparison.Ordinal))
        {
            _complaint = line;
        }

        Append(line);
    }
}
