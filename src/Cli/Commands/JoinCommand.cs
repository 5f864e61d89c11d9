using System.CommandLine;
using System.Net;
using System.Net.Sockets;
using Keelson.Base.Codec;
using Keelson.Cli.Flags;
using Keelson.Cli.Help;
using Keelson.Cli.Output;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Machines;
using Keelson.Hosting.Membership;
using Keelson.Hosting.Nodes;

namespace Keelson.Cli.Commands;

/// <summary>
/// <c>keelson join</c>: makes this machine a node or a master of a cluster, and runs it, as <c>keelson node</c> or
/// <c>keelson up</c>. If the directory has already joined, it just runs.
/// </summary>
internal static class JoinCommand
{
    public const string NameFlag = "--hostname-override";

    private const string TokenAdvice = "`keelson token create` on a master prints the join command";

    private static readonly Argument<string[]> Args = new("server-and-flags")
    {
        Description = "Comma-separated masters (HOST:PORT), followed by any flags of `keelson node` or, for a "
            + "master, of `keelson up`.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static readonly Option<string> Token = Define.Flag<string>(
        "--token", "Bootstrap token that authenticates this machine.")
        .Accepting(JoinTokens.IsToken, "a token such as abcdef.0123456789abcdef");

    private static readonly Option<string> Hash = new Option<string>("--ca-hash", "--discovery-token-ca-cert-hash")
    {
        Description = "Hash of the CA's public key (sha256:HEX), used to verify the cluster.",
    }.Accepting(static text => text.Split(':') is ["sha256", var hex] && IsKey(hex), "sha256: and 64 hex digits");

    private static readonly Option<bool> AsMaster = new("--master", "--control-plane")
    {
        Description = "Join as a master. It is also a node if the machine has a container runtime.",
        Arity = ArgumentArity.Zero,
    };

    private static readonly Option<string> Key = new Option<string>("--key", "--certificate-key")
    {
        Description = "Key that decrypts the cluster's CA keys. Requires --master.",
    }.Accepting(IsKey, "64 hex digits");

    private static readonly Option<string> DataDirectory = Define.DataDirectory();

    private static readonly Option<bool> OnlyPrepares = new("--prepare-only")
    {
        Description = "Fetch credentials and exit. Start the machine later with `keelson join --data-dir`.",
        Arity = ArgumentArity.Zero,
    };

    private static readonly Option<string[]> Without = Define.Flag<string[]>(
        InheritedFlags.Without,
        "Cluster flags that this master does not inherit, such as oidc-issuer-url,oidc-client-id.");

    /// <param name="run">Runs another command line of this program, and returns its exit code.</param>
    public static Command Create(Func<string[], Task<int>> run)
    {
        var command = new Command("join", "Join this machine to a cluster as a node or master, and run it")
        {
            Args, Token, Hash, AsMaster, Key, DataDirectory, ConfigFile.CreateFlag(), OnlyPrepares, Without,
        };
        command.SetAction(async (flags, _) =>
        {
            string[] line = [];
            int code = await ToolRunner.RunOnClusterAsync(async () => line = await PrepareAsync(flags));
            if (code != ExitCode.Success || flags.GetValue(OnlyPrepares))
            {
                return code;
            }

            // A master locks its directory itself.
            await using FileStream? held =
                line[0] == "node" ? MachineDirectory.TryHold(flags.GetRequiredValue(DataDirectory)) : null;
            return await run(line);
        });
        return command.WithExamples("""
            # Join as a node; `keelson token create` on a master prints this command
            keelson join 192.168.1.5:6443 --token TOKEN --ca-hash HASH

            # Start a machine that has already joined
            keelson join --data-dir /var/lib/keelson
            """);
    }

    private static string? FindAddress(string[] given, bool isMaster) =>
        FlagLine.Find(given, isMaster ? "--advertise-address" : "--node-ip") is { } text ? IPText.Expand(text) : null;

    private static bool IsKey(string text) =>
        text.Length == 2 * MasterSecrets.KeyBytes && text.All(char.IsAsciiHexDigit);

    /// <summary>Joins if that is still to be done, and returns the command line that runs the machine.</summary>
    private static async Task<string[]> PrepareAsync(ParseResult flags)
    {
        string directory = Path.GetFullPath(flags.GetRequiredValue(DataDirectory));
        string[] words = flags.GetValue(Args) ?? [];
        bool hasServer = words is [var first, ..] && !first.StartsWith('-');
        string[] servers = hasServer ? ServerList.Parse(words[0]) : [];
        string[] given = hasServer ? words[1..] : words;
        using FileStream held = MachineDirectory.Hold(directory);
        SpareSpace.ReleaseIfNeeded(directory);
        MachineFile? machine = MachineFile.Find(directory);
        RequireSameRole(flags, directory, machine);
        await RequireSameClusterAsync(flags, servers, directory, machine);
        if (FlagLine.Find(given, NameFlag) is { } name && string.IsNullOrWhiteSpace(name))
        {
            throw new IOException($"{NameFlag} takes a name, or is left out for the host's");
        }

        if (machine is null)
        {
            bool isMaster = flags.GetValue(AsMaster);
            machine = await ReadJoining(flags, servers).RunAsync(
                directory,
                FlagLine.Find(given, NameFlag) ?? Define.MachineName,
                FindAddress(given, isMaster),
                UpFlags.Shared,
                TimeProvider.System);
            await Console.Out.WriteLineAsync(
                $"joining as the {(isMaster ? "master" : "node")} {machine.Name} at {machine.Address}");
        }
        else if (!machine.IsMaster && hasServer)
        {
            machine = ClusterJoin.Renew(directory, machine, servers, flags.GetValue(Token));
        }

        string? address = FindAddress(given, machine.IsMaster);
        machine = AddressChoice.Update(directory, machine, address, Console.Out);
        HintFile.Command.TryWrite(
            directory, StartCommandHint.Of(directory, ["join", .. given]), Console.Error.WriteLine);
        given = address is null ? [$"{AddressTrackingFlag.JoinedDirectory.Name}={directory}", .. given] : given;
        return machine.IsMaster
            ? PrepareMaster(directory, machine, given, flags.ReadList(Without))
            : LineOfNode(directory, machine, given);
    }

    private static string[] PrepareMaster(string directory, MachineFile machine, string[] given, string[] dropped)
    {
        if (dropped.Length > 0)
        {
            machine = InheritedFlags.Drop(UpFlags.Shared, machine, dropped);
            machine.Write(directory);
        }

        string[] line = LineOfMaster(directory, machine, given);
        InheritedFlags.RequireFiles(UpFlags.Shared, directory, machine, line);
        return line;
    }

    /// <summary>A directory belongs to one cluster until it leaves. That cluster may have new CAs by now.</summary>
    private static async Task RequireSameClusterAsync(
        ParseResult flags, string[] servers, string directory, MachineFile? machine)
    {
        if (machine is null || flags.GetValue(Hash) is not { } hash
            || hash.Equals(ClusterInfo.Read(directory).Hash, StringComparison.OrdinalIgnoreCase))
        {
            return;
        }

        if (machine.IsMaster
            || !await ReadJoining(flags, servers).TryReturnAsync(directory, machine, TimeProvider.System))
        {
            throw new IOException(
                $"{directory} has joined another cluster, or was removed from this one before it got new CAs: name "
                + "another --data-dir, or clear it with `keelson leave --force`");
        }

        await Console.Out.WriteLineAsync($"the node {machine.Name} has the cluster's new CAs");
    }

    /// <summary>A directory keeps its role until it leaves.</summary>
    private static void RequireSameRole(ParseResult flags, string directory, MachineFile? machine)
    {
        if (machine is { HasJoined: false } || (machine is null && OwnFiles.HasStore(directory)))
        {
            throw new IOException(
                $"{directory} has a cluster of its own, which `keelson up` starts: name another --data-dir");
        }

        if (machine is { IsMaster: false } && flags.GetValue(AsMaster))
        {
            throw new IOException(
                $"{directory} belongs to a node: run `keelson leave {machine.Name}` on a master first");
        }
    }

    private static ClusterJoin ReadJoining(ParseResult flags, string[] servers)
    {
        string Require(Option<string> option) =>
            flags.GetValue(option) ?? throw new IOException($"{option.Name} is missing: {TokenAdvice}");

        return servers.Length == 0 ? throw new IOException($"the address of a master is missing: {TokenAdvice}")
            : flags.GetValue(Key) is not null && !flags.GetValue(AsMaster)
                ? throw new IOException("--key is for masters: add --master, or leave it out to join as a node")
            : new ClusterJoin(
                servers,
                Require(Token),
                Require(Hash),
                flags.GetValue(AsMaster) ? Convert.FromHexString(Require(Key)) : null);
    }

    private static string[] LineOfNode(string directory, MachineFile machine, string[] given)
    {
        string bootstrap = Path.Combine(directory, ClusterJoin.BootstrapKubeconfig);
        string[] defaults =
        [
            .. File.Exists(bootstrap) ? [$"--bootstrap-kubeconfig={bootstrap}"] : Array.Empty<string>(),
            $"--kubeconfig={Path.Combine(directory, "node.kubeconfig")}",
            $"--server={string.Join(',', HintFile.Contacts.Read(directory).Union(machine.Servers))}",
            $"--client-ca-file={Path.Combine(directory, ClusterInfo.NodeClientCAFile)}",
            $"--root-dir={directory}",
            $"{NameFlag}={machine.Name}",
            $"--node-ip={machine.Address}",
            $"{NodePodFlags.TakeOver}=false",
            .. FindRuntime(directory),
            .. machine.Flags,
        ];
        return ["node", .. FlagLine.Merge(defaults, given)];
    }

    private static string[] LineOfMaster(string directory, MachineFile machine, string[] given)
    {
        var address = IPText.Parse(machine.Address);
        IPAddress bound = IPAddress.IsLoopback(address) ? address
            : address.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any
            : IPAddress.IPv6Any;
        string[] defaults =
        [
            $"--data-dir={directory}", $"{NameFlag}={machine.Name}", $"--bind-address={bound}",
            $"--advertise-address={address}", "--keep-pods=true", .. FindRuntime(directory), .. machine.Flags,
        ];
        return ["up", MasterFlags.Joined, "--simulated-nodes=0", .. FlagLine.Merge(defaults, given)];
    }

    /// <summary>The one of the last start counts even while it is down, and has no socket.</summary>
    private static IEnumerable<string> FindRuntime(string directory) =>
        ContainerRuntimes.DefaultSockets.Where(Path.Exists)
            .Concat(ContainerRuntimes.DefaultSockets.Intersect(HintFile.Runtime.Read(directory))).Take(1)
            .Select(static path => $"--container-runtime-endpoint={path}");
}
