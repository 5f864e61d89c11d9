using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Servers;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// Three masters and some nodes, each in a network namespace, joined with the commands that users type.
/// </summary>
/// <param name="program">The keelson executable and the arguments that come before its command.</param>
/// <param name="nodes">How many run containers. With none, the first master simulates three.</param>
/// <param name="clock">Logs each machine that has joined.</param>
internal sealed class Testbed(IReadOnlyList<string> program, int nodes, RunClock clock) : IPowerSwitch, IDisposable
{
    public const int MasterCount = 3;

    private readonly List<ServerProcess> _servers = [];
    private readonly List<MasterMachine> _masters = [];
    private readonly List<NodeRuntime> _runtimes = [];
    private readonly Dictionary<string, TimeSpan> _joinTimes = [];

    public MemberNetwork Network { get; } = MemberNetwork.Create(MasterCount + nodes);

    /// <summary>The masters, then the nodes' agents, as in the network.</summary>
    public IReadOnlyList<ServerProcess> Servers => _servers;

    public IReadOnlyList<MasterMachine> Masters => _masters;

    public IReadOnlyList<NodeRuntime> Runtimes => _runtimes;

    /// <summary>From the start of <c>keelson join</c> until a master serves and votes, or a node is ready.</summary>
    public IReadOnlyDictionary<string, TimeSpan> JoinTimes => _joinTimes;

    public async Task StartAsync()
    {
        await AddMasterAsync(["up", "--bind-address=0.0.0.0", $"--simulated-nodes={(nodes == 0 ? 3 : 0)}"]);
        clock.Log("m1 serves: keelson up --bind-address 0.0.0.0");
        string[] line = CreateJoinArguments("--master");
        while (_masters.Count < MasterCount)
        {
            await TimeAsync($"m{_masters.Count + 1}", "master", () => AddMasterAsync(line));
        }

        line = nodes > 0 ? CreateJoinArguments() : [];
        while (_runtimes.Count < nodes)
        {
            var runtime = new NodeRuntime($"n{_runtimes.Count + 1}", Network.PathOf(_servers.Count));
            _runtimes.Add(runtime);
            await runtime.StartAsync();
            await TimeAsync(runtime.Name, "node", () => AddNodeAsync(runtime, line));
        }
    }

    public async Task WaitForMastersAsync()
    {
        foreach (MasterMachine master in _masters)
        {
            await Polling.UntilAsync($"{master.Name} serves", master.ServesAsync);
        }
    }

    /// <summary>Take the link down first, so that no connection is closed cleanly.</summary>
    public void TurnOff(int member)
    {
        Network.Unplug(member);
        _runtimes[member - MasterCount].LosePower(_servers[member]);
    }

    public async Task TurnOnAsync(int member)
    {
        Network.Renew(member);
        await _runtimes[member - MasterCount].BootAsync();
        _servers[member].Start();
    }

    public void Dispose()
    {
        _masters.ForEach(static master => master.Dispose());
        _servers.ForEach(static server => server.Dispose());
        _runtimes.ForEach(static runtime => runtime.Dispose());
        Network.Dispose();
    }

    /// <summary>The arguments after "keelson".</summary>
    private string[] CreateJoinArguments(params string[] flags)
    {
        string[] command =
            [.. Network.CommandPrefixOf(0), .. program, "token", "create", $"--data-dir={Sandbox.Folder}/m1", .. flags];
        return Tool.Run(command[0], command[1..]).Split('\n')[0].Split(' ')[1..];
    }

    private async Task TimeAsync(string name, string role, Func<Task> join)
    {
        TimeSpan began = clock.Now;
        await join();
        _joinTimes[name] = clock.Now - began;
        clock.Log(string.Create(
            CultureInfo.InvariantCulture, $"{name} has joined as a {role} in {_joinTimes[name].TotalSeconds:0.0} s"));
    }

    private ServerProcess Launch(string name, Func<string[]> entry, string[] words)
    {
        string folder = Path.Combine(Sandbox.Folder, name);
        var server = new ServerProcess(
            name,
            $"{folder}.log",
            () => [.. entry(), .. program, .. words, $"--data-dir={folder}", $"--hostname-override={name}"]);
        Network.AddGateway(_servers.Count);
        _servers.Add(server);
        server.Start();
        return server;
    }

    private async Task AddMasterAsync(string[] words)
    {
        int number = _masters.Count;
        ServerProcess server = Launch($"m{number + 1}", () => Network.CommandPrefixOf(number), words);
        await Polling.UntilAsync($"{server.Name} is ready", _ =>
        {
            server.RequireRunning();
            return Task.FromResult(server.HasLoggedReady);
        });
        _masters.Add(new MasterMachine(server, Network.Members[number].Client.Address));
        await Polling.UntilAsync($"{server.Name} serves", _masters[number].ServesAsync);
    }

    private Task AddNodeAsync(NodeRuntime runtime, string[] line)
    {
        // A full host disk must not evict pods or remove images.
        ServerProcess agent = Launch(runtime.Name, () => runtime.CommandPrefix,
        [
            .. line, $"--container-runtime-endpoint={runtime.Socket}", "--resolv-conf=/dev/null",
            "--eviction-hard", "", "--image-gc-high-threshold=0",
        ]);
        return Polling.UntilAsync($"{agent.Name} is ready", async cancellation =>
        {
            agent.RequireRunning();
            return ControlPlaneState.IsReady(await _masters[0].Api.GetAsync<Node>("", agent.Name, cancellation));
        });
    }
}
