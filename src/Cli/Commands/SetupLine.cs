using System.CommandLine;
using Keelson.Cli.Flags;
using Keelson.Hosting.ControlPlane;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Installation;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Status;
using Keelson.Hosting.Stores;

namespace Keelson.Cli.Commands;

/// <summary>The command that <c>keelson setup</c> installs: what was typed, and the defaults of a server.</summary>
/// <param name="Role">"up" or "join".</param>
/// <param name="Words">What follows the role.</param>
/// <param name="Configured">The same with the flags of the configuration file.</param>
internal sealed record SetupLine(string Role, string[] Words, string[] Configured)
{
    private const string DataFlag = "--data-dir";
    private const string RuntimeFlag = FormerMachine.RuntimeFlag;

    public required FormerMachine Former { get; init; }

    /// <summary>Those of the words that are kept from before.</summary>
    public required IReadOnlyList<string> Kept { get; init; }

    public string Runtime => FlagLine.Find(Configured, RuntimeFlag)!;

    public string Directory => Path.GetFullPath(FlagLine.Find(Configured, DataFlag)!);

    public bool RunsContainerd => ContainerRuntimes.PathOf(Runtime) == OwnContainerd.Socket;

    public string NodeName => FlagLine.Find(Configured, "--hostname-override")
        ?? (Role == "join" ? MachineFile.Find(Directory)?.Name : null) ?? Define.MachineName;

    /// <exception cref="FormatException">The configuration file is invalid.</exception>
    /// <exception cref="IOException">The machine has pods, and their runtime is not known.</exception>
    public static async Task<SetupLine> OfAsync(string[] typed, Command root)
    {
        (string role, string[] words) = typed is ["join" or "up", ..] ? (typed[0], typed[1..]) : ("up", typed);
        string[] Expand() => ConfigFile.Expand([role, .. words], () => root)[1..];
        bool Lacks(string flag) => !Expand().Select(FlagLine.NameOf).Contains(flag);

        // The file's keys are checked against the role of the machine in the directory, so that comes first.
        string? named = FlagLine.Find(words, DataFlag) ?? ConfigFile.Find(words, DataFlag);
        string directory = named ?? DataDirectories.FindOfService();
        words = named is null ? [.. words, $"{DataFlag}={directory}"] : words;
        var former = FormerMachine.In(Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)));

        // A kept --config names the file whose keys replace the other kept flags.
        List<string> kept = [];
        foreach (bool isConfig in (bool[])[true, false])
        {
            string[] more =
            [
                .. from flag in former.FindKeptFlags()
                   let name = FlagLine.NameOf(flag[0])
                   where (name == ConfigFile.Flag) == isConfig && Lacks(name)
                   from word in flag
                   select word,
            ];
            words = [.. words, .. more];
            kept.AddRange(more);
        }

        if (Lacks(RuntimeFlag))
        {
            words = [.. words, $"{RuntimeFlag}={await ChooseRuntimeAsync(former)}"];
        }

        if (role == "up" && Lacks("--bind-address"))
        {
            words = [.. words, "--bind-address=0.0.0.0"];
        }

        return FlagLine.Find(Expand(), RuntimeFlag) is [_, ..]
            ? new SetupLine(role, words, Expand()) { Former = former, Kept = kept }
            : throw new FormatException($"{RuntimeFlag} is empty: `keelson install` makes a service without a node");
    }

    /// <summary>Asks the cluster that the machine is going to join.</summary>
    /// <exception cref="IOException">That cluster does not respond.</exception>
    public async Task<MachineNeeds> FindNeedsAsync(Command root)
    {
        MachineFile? machine = MachineFile.Find(Directory);
        ParseResult line = root.Parse([Role, .. Configured]);
        if (Role == "up")
        {
            return new MachineNeeds(PortsOf(Configured), ClusterRanges.Of(Configured));
        }

        if (machine is not null || line.GetValue<string[]>("server-and-flags") is not [[not '-', ..] servers, ..]
            || line.GetValue<string>("--ca-hash") is not { } hash)
        {
            return new MachineNeeds(machine is { IsMaster: true } ? PortsOf(machine.Flags) : PortsOf(null), []);
        }

        JoinConnection master =
            await JoinConnection.OpenAsync(ServerList.Parse(servers), hash, "", TimeProvider.System);
        string[] ports = [$"--api-port={new Uri($"https://{master.Server}").Port}", .. Configured];
        return new MachineNeeds(PortsOf(line.GetValue<bool>("--master") ? ports : null), master.Info.Ranges);
    }

    /// <summary>A machine that has been a node keeps its runtime, which has its pods and images.</summary>
    private static async Task<string> ChooseRuntimeAsync(FormerMachine former)
    {
        var pods = new FormerRuntime(former.Directory, TimeProvider.System);
        if ((former.FindRuntime() ?? await pods.FindAsync()) is { } known)
        {
            return known;
        }

        return pods.HasPods
            ? throw new IOException(
                $"{former.Directory} has pods, and does not say in which container runtime: name it with "
                + $"{RuntimeFlag}, such as {ContainerRuntimes.DefaultSockets[0]}")
            : OwnContainerd.Socket;
    }

    /// <param name="flags">Null for a node.</param>
    private static int[] PortsOf(IReadOnlyList<string>? flags)
    {
        if (flags is null)
        {
            return [KubeletEndpoint.DefaultPort];
        }

        int Port(string flag, int usual) => int.TryParse(FlagLine.Find(flags, flag), out int port) ? port : usual;
        // An external store on this machine has the peer port itself.
        int[] peer = StoreConnection.FindEndpoints(flags) is null
            ? [Port("--peer-port", ControlPlaneOptions.DefaultPeerPort)]
            : [];
        return [Port("--api-port", ApiFlags.DefaultPort), .. peer, KubeletEndpoint.DefaultPort];
    }
}
