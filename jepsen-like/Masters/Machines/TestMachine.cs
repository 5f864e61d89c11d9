using System.Net;
using Keelson.Chaos.Servers;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>A master or a node: Keelson, a network namespace, and perhaps a disk and a container runtime.</summary>
internal sealed class TestMachine : IDisposable
{
    private readonly IReadOnlyList<string> _program;
    private readonly MemberNetwork _network;
    private readonly int _member;
    private string[] _words = [];

    /// <param name="program">The keelson executable and the arguments that come before its command.</param>
    /// <param name="network">The network of all machines.</param>
    public TestMachine(string name, IReadOnlyList<string> program, MemberNetwork network, int member)
    {
        (_program, _network, _member) = (program, network, member);
        Server = new SupervisedProcess(
            name, $"{Sandbox.Folder}/{name}.log", () => LineOf([.. _words, .. OwnFlags], Variables));
        network.AddGateway(member);
    }

    public SupervisedProcess Server { get; }

    public string Name => Server.Name;

    public MachineDisk? Disk { get; private set; }

    public NodeRuntime? Runtime { get; private set; }

    /// <summary>Null if the machine is on the public network.</summary>
    public Home? Home { get; private set; }

    /// <summary>The address of its own interface.</summary>
    public IPAddress Address => Home is null ? _network.Members[_member].Client.Address : Home.MachineAddress;

    /// <summary>Further variables of the server's environment, as NAME=VALUE. For commands they are empty.</summary>
    public IReadOnlyList<string> Variables { get; set; } = [];

    public string DataDirectory => Path.Combine(Sandbox.Folder, Name, "data");

    private string[] Prefix => [.. Runtime?.CommandPrefix ?? _network.CommandPrefixOf(_member)];

    /// <summary>A full host disk must not evict pods or remove images.</summary>
    private string[] OwnFlags => Runtime is null ? [$"--hostname-override={Name}"] :
    [
        $"--hostname-override={Name}", $"--container-runtime-endpoint={Runtime.Socket}",
        $"--resolv-conf={Runtime.ResolverFile}",
        "--eviction-hard", Disk is null ? "" : "nodefs.available<10%", "--image-gc-high-threshold=0",
    ];

    /// <param name="isAtHome">Only a machine with a runtime can be.</param>
    public Task EquipAsync(bool hasDisk, bool hasRuntime, bool isAtHome)
    {
        Home = isAtHome ? new Home(_network, _member) : null;
        Home?.Build();
        Disk = hasDisk ? new MachineDisk(Path.Combine(Sandbox.Folder, Name)) : null;
        Runtime = hasRuntime ? new NodeRuntime(Name, Home?.NamespacePath ?? _network.PathOf(_member)) : null;
        return Runtime?.StartAsync() ?? Task.CompletedTask;
    }

    /// <summary>Starts Keelson with this command, now and at each boot.</summary>
    public void Start(string[] words)
    {
        _words = words;
        Server.Start();
    }

    /// <summary>Types a command of Keelson on this machine, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public string Run(params string[] words)
    {
        string[] line = LineOf(words, [.. Variables.Select(static each => $"{each.Split('=')[0]}=")]);
        return Tool.Run(line[0], line[1..]);
    }

    /// <summary>Types a line into a shell on this machine, and returns what it printed.</summary>
    /// <exception cref="InvalidOperationException">It failed.</exception>
    public string Type(string line) => Tool.Run(Prefix[0], [.. Prefix[1..], "sh", "-c", line]).Trim();

    /// <summary>In a home, the router gets the new address.</summary>
    public void ChangeAddress() => _network.ChangeAddress(_member);

    /// <summary>Takes the link down first, so that no connection is closed cleanly.</summary>
    public void TurnOff()
    {
        _network.Unplug(_member);
        if (Runtime is null)
        {
            Server.Kill();
        }

        Runtime?.LosePower(Server);
    }

    public async Task TurnOnAsync(bool hasNewAddress = false)
    {
        if (Home is null)
        {
            _network.Renew(_member);
        }

        Home?.Renew();
        if (hasNewAddress)
        {
            ChangeAddress();
        }

        if (Runtime is not null)
        {
            await Runtime.BootAsync();
        }

        Server.Start();
    }

    public void Dispose()
    {
        Server.Dispose();
        Runtime?.Dispose();
    }

    private string[] LineOf(string[] words, IReadOnlyList<string> variables) =>
        [.. Prefix, "env", .. variables, .. _program, .. words, $"--data-dir={DataDirectory}"];
}
