using Keelson.Chaos.Faults;
using Keelson.Chaos.Masters.Checking;
using Keelson.Chaos.Servers;
using Keelson.Objects.CoreV1;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>
/// Three masters and some nodes, each in a network namespace, joined with the commands that users type.
/// </summary>
/// <param name="options">If no machine runs containers, the first master simulates three nodes.</param>
/// <param name="clock">Logs each machine that has joined.</param>
internal sealed class Testbed(TestbedOptions options, RunClock clock) : IPowerSwitch, IDisposable
{
    public const int MasterCount = 3;

    private readonly List<TestMachine> _machines = [];
    private readonly List<MasterMachine> _masters = [];
    private readonly Dictionary<string, TimeSpan> _joinTimes = [];

    public MemberNetwork Network { get; } = MemberNetwork.Create(MasterCount + options.Nodes + options.LateNodes);

    public IReadOnlyList<string> Program => options.Program;

    /// <summary>The masters, then the nodes, as in the network.</summary>
    public IReadOnlyList<TestMachine> Machines => _machines;

    public IReadOnlyList<SupervisedProcess> Servers => [.. _machines.Select(static machine => machine.Server)];

    public IReadOnlyList<MasterMachine> Masters => _masters;

    public IReadOnlyList<NodeRuntime> Runtimes =>
        [.. _machines.Select(static machine => machine.Runtime).OfType<NodeRuntime>()];

    public IReadOnlyList<TestMachine> AtHome => [.. _machines.Where(static machine => machine.Home is not null)];

    /// <summary>From the start of <c>keelson join</c> until a master serves and votes, or a node is ready.</summary>
    public IReadOnlyDictionary<string, TimeSpan> JoinTimes => _joinTimes;

    public async Task StartAsync()
    {
        int simulated = options.Nodes + options.MasterNodes == 0 ? 3 : 0;
        await StartMasterAsync(
            await AddMachineAsync(),
            ["up", "--bind-address=0.0.0.0", "--keep-pods", $"--simulated-nodes={simulated}", .. options.Flags]);
        clock.Log("m1 serves: keelson up --bind-address 0.0.0.0");
        string[] line = CreateJoinArguments("--master");
        while (_masters.Count < MasterCount - (options.HasArbiter ? 1 : 0))
        {
            await TimeAsync(await AddMachineAsync(), "master", machine => StartMasterAsync(machine, line));
        }

        if (options.HasArbiter)
        {
            line = CreateJoinArguments("--arbiter");
            await TimeAsync(await AddMachineAsync(), "store arbiter", machine => StartServerAsync(machine, line));
        }

        line = options.Nodes > 0 ? CreateJoinArguments() : [];
        while (_machines.Count < MasterCount + options.Nodes)
        {
            await AddNodeAsync(line);
        }
    }

    /// <param name="prepare">Is called before the machine joins.</param>
    public async Task<TestMachine> AddNodeAsync(string[] line, Action<TestMachine>? prepare = null)
    {
        TestMachine node = await AddMachineAsync();
        prepare?.Invoke(node);
        await TimeAsync(node, "node", machine => StartNodeAsync(machine, line));
        return node;
    }

    public async Task WaitForMastersAsync()
    {
        foreach (MasterMachine master in _masters)
        {
            await master.WaitUntilServingAsync();
        }
    }

    public void TurnOff(int member) => _machines[member].TurnOff();

    public Task TurnOnAsync(int member) => _machines[member].TurnOnAsync();

    /// <summary>The arguments after "keelson".</summary>
    public string[] CreateJoinArguments(params string[] flags) =>
        _machines[0].Run(["token", "create", .. flags]).Split('\n')[0].Split(' ')[1..];

    public void Dispose()
    {
        _masters.ForEach(static master => master.Dispose());
        _machines.ForEach(static machine => machine.Dispose());
        Network.Dispose();
    }

    private async Task<TestMachine> AddMachineAsync()
    {
        int member = _machines.Count;
        string name = member < MasterCount ? $"m{member + 1}" : $"n{member - MasterCount + 1}";
        _machines.Add(new TestMachine(name, options.Program, Network, member));
        await _machines[member].EquipAsync(
            options.HasDisks,
            hasRuntime: member >= MasterCount - options.MasterNodes,
            isAtHome: options.HasHomes && member >= MasterCount);
        return _machines[member];
    }

    private async Task TimeAsync(TestMachine machine, string role, Func<TestMachine, Task> join)
    {
        TimeSpan began = clock.Now;
        await join(machine);
        TimeSpan took = _joinTimes[machine.Name] = clock.Now - began;
        clock.Log(string.Create(
            CultureInfo.InvariantCulture, $"{machine.Name} has joined as a {role} in {took.TotalSeconds:0.0} s"));
    }

    private static Task StartServerAsync(TestMachine machine, string[] words)
    {
        machine.Start(words);
        return Polling.UntilAsync($"{machine.Name} is ready", _ =>
        {
            machine.Server.RequireRunning();
            return Task.FromResult(machine.Server.HasLoggedReady);
        });
    }

    private async Task StartMasterAsync(TestMachine machine, string[] words)
    {
        await StartServerAsync(machine, words);
        _masters.Add(new MasterMachine(machine));
        await _masters[^1].WaitUntilServingAsync();
    }

    private Task StartNodeAsync(TestMachine machine, string[] line)
    {
        machine.Start(line);
        return Polling.UntilAsync($"{machine.Name} is ready", async cancellation =>
        {
            machine.Server.RequireRunning();
            return ControlPlaneState.IsReady(await _masters[0].Api.GetAsync<Node>("", machine.Name, cancellation));
        });
    }
}
