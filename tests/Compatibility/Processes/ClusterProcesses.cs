using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Keelson.Wire;

namespace Keelson.Compatibility.Processes;

/// <summary>A cluster on loopback, ours or etcd's; each member is a process with its own directory.</summary>
internal sealed partial class ClusterProcesses : IDisposable
{
    private const string ReadyLine = "ready to serve client requests";
    private const int StartsMax = 3;

    private readonly string _directory =
        Directory.CreateTempSubdirectory("keelson-cluster-").FullName;

    private readonly RunningCommand?[] _commands;
    private readonly string[] _peers;
    private readonly string[][] _origins;

    private readonly TlsSetting _tls;

    private ClusterProcesses(string[] program, IReadOnlyList<string> peers, CertificateFolder? certificates = null)
    {
        Program = program;
        _tls = new TlsSetting(certificates);
        _commands = new RunningCommand?[peers.Count];
        _peers = [.. peers];
        string cluster = string.Join(',', _peers.Select((peer, number) => $"m{number}={_tls.Scheme}://{peer}"));
        _origins = [.. _peers.Select(_ => new[] { "--initial-cluster", cluster })];
        Endpoints = FreeEndpoints(peers.Count);
    }

    /// <summary>The words that start a member from now on.</summary>
    public string[] Program { get; set; }

    /// <summary>Client URLs in the order of the members.</summary>
    public IReadOnlyList<string> Endpoints { get; }

    /// <inheritdoc cref="TlsSetting.Client"/>
    public string Client
    {
        set => _tls.Client = value;
    }

    /// <summary>Free peer URLs for a new cluster.</summary>
    public static string[] FreeEndpoints(int count) =>
        [.. Enumerable.Range(0, count).Select(static _ => $"{IPAddress.Loopback}:{LoopbackPort.FindFree()}")];

    public static ClusterProcesses StartKeelson(string[] peers) => StartKeelson(peers, []);

    /// <param name="peers">Where the members listen for each other.</param>
    /// <param name="flags">Further flags of all members.</param>
    public static ClusterProcesses StartKeelson(string[] peers, string[] flags) =>
        Start(peers, peers.Length, () => new ClusterProcesses(PeerPrograms.Keelson(["store", .. flags]), peers));

    /// <param name="program">The words that start another build of Keelson, without a command.</param>
    public static ClusterProcesses StartProgram(string[] peers, string[] program) =>
        Start(peers, peers.Length, () => new ClusterProcesses([.. program, "store"], peers));

    /// <summary>All connections use TLS, and both sides show a certificate.</summary>
    public static ClusterProcesses StartSecure(string[] peers, CertificateFolder certificates) =>
        Start(peers, peers.Length, () => new ClusterProcesses(PeerPrograms.Keelson("store"), peers, certificates));

    /// <summary>Starts only the first member, as a cluster of its own; others can <see cref="Join"/>.</summary>
    public static ClusterProcesses StartFirst(string[] peers) => Start(peers, 1, () =>
    {
        var cluster = new ClusterProcesses(PeerPrograms.Keelson("store"), peers);
        cluster._origins[0] = ["--initial-cluster", $"m0=http://{peers[0]}"];
        return cluster;
    });

    /// <summary>Starts a cluster from a backup, which each member restores under its own name.</summary>
    /// <param name="program">As for <see cref="StartProgram"/>; null for the program under test.</param>
    public static ClusterProcesses StartRestored(string[] peers, string backup, string[]? program = null) =>
        Start(peers, peers.Length, () =>
        {
            var cluster = new ClusterProcesses([.. program ?? PeerPrograms.Keelson(), "store"], peers);
            for (int member = 0; member < peers.Length; member++)
            {
                string[] arguments =
                [
                    .. cluster.Program[1..], "snapshot", "restore", backup,
                    "--data-dir", cluster.DirectoryOf(member),
                    "--name", $"m{member}",
                    "--initial-advertise-peer-urls", $"http://{peers[member]}",
                    "--initial-cluster", cluster._origins[member][1],
                ];
                RunningCommand.Run(cluster.Program[0], arguments).RequireSuccess();
                // The directory contains the members, so no flags are needed.
                cluster._origins[member] = [];
            }

            return cluster;
        });

    public static ClusterProcesses StartEtcd(string[] peers) => StartEtcd(peers, []);

    public static ClusterProcesses StartEtcd(string[] peers, string[] flags) =>
        Start(peers, peers.Length, () => new([PeerPrograms.Etcd, "--unsafe-no-fsync", .. flags], peers));

    public void Start(int member, params string[] flags)
    {
        Launch(member, flags);
        WaitUntilReady(member);
    }

    /// <summary>
    /// Adds a member with etcdctl, which prints the settings to start it with. Retries while the cluster reports itself
    /// as unhealthy: the newest member must have been connected for five seconds.
    /// </summary>
    /// <param name="through">The member that receives the request.</param>
    /// <param name="member">The new member; its directory is cleared.</param>
    /// <param name="flags">Further flags for etcdctl.</param>
    public void Join(int through, int member, params string[] flags)
    {
        ProcessResult added = Persist(
            through, ["member", "add", $"m{member}", "--peer-urls", $"{_tls.Scheme}://{_peers[member]}", .. flags]);
        string cluster = InitialCluster().Match(added.Output).Value;
        _origins[member] = ["--initial-cluster-state", "existing", "--initial-cluster", cluster];
        Empty(member);
        Start(member);
    }

    /// <summary>Runs etcdctl against one member, and retries while the cluster is not healthy enough.</summary>
    public ProcessResult Persist(int through, params string[] arguments)
    {
        var clock = Stopwatch.StartNew();
        ProcessResult result = Etcdctl([through], arguments);
        while (result.Errors.Contains("unhealthy cluster", StringComparison.Ordinal)
            && clock.Elapsed < TimeSpan.FromSeconds(30))
        {
            Thread.Sleep(100);
            result = Etcdctl([through], arguments);
        }

        result.RequireSuccess();
        return result;
    }

    /// <summary>The member's id in hexadecimal.</summary>
    public string IdOf(int through, int member) => Etcdctl([through], "member", "list").Output
        .Split('\n').Single(line => line.Contains(_peers[member], StringComparison.Ordinal)).Split(',')[0];

    /// <summary>Replaces the member's disk by an empty one.</summary>
    public void Empty(int member)
    {
        string directory = Path.Combine(_directory, $"m{member}");
        if (Directory.Exists(directory))
        {
            Directory.Delete(directory, recursive: true);
        }
    }

    /// <summary>Starts a member that is expected to exit.</summary>
    public ProcessResult StartExpectingExit(int member, params string[] flags)
    {
        Launch(member, flags);
        return _commands[member]!.WaitForEnd();
    }

    /// <summary>Waits until a member exits by itself.</summary>
    public ProcessResult WaitForEnd(int member) => _commands[member]!.WaitForEnd();

    public void Kill(int member) => _commands[member]!.Kill();

    public ProcessResult Stop(int member)
    {
        _commands[member]!.Terminate();
        return _commands[member]!.WaitForEnd();
    }

    /// <summary>Where a member's data is.</summary>
    public string DirectoryOf(int member) => Path.Combine(_directory, $"m{member}");

    /// <summary>Runs etcdctl against some members; against all if none are given.</summary>
    public ProcessResult Etcdctl(IEnumerable<int> members, params string[] arguments) => RunningCommand.Run(
        PeerPrograms.Etcdctl,
        arguments,
        "",
        new Dictionary<string, string>(_tls.ClientEnvironment)
        {
            ["ETCDCTL_ENDPOINTS"] = string.Join(',', members.Select(member => Endpoints[member])),
        });

    public ProcessResult Etcdctl(params string[] arguments) =>
        Etcdctl(Enumerable.Range(0, _commands.Length), arguments);

    /// <summary>The member that reports to be the leader.</summary>
    public int FindLeader()
    {
        MatchCollection lines = StatusLine().Matches(Etcdctl("endpoint", "status").Output);
        Match leader = lines.Single(line => line.Groups[3].Value == "true");
        return Endpoints.ToList().IndexOf(leader.Groups[1].Value);
    }

    /// <summary>Each member hashes its own state; at the same revision the hashes must be equal.</summary>
    public IEnumerable<string> Hashes() =>
        Etcdctl("endpoint", "hashkv").Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(static line => line.Split(',')[1]);

    public void Dispose()
    {
        foreach (RunningCommand? command in _commands)
        {
            command?.Dispose();
        }

        Directory.Delete(_directory, recursive: true);
    }

    [GeneratedRegex("(?m)^([^,]*), ([0-9a-f]+), .*, (true|false), (true|false), ")]
    private static partial Regex StatusLine();

    /// <summary>If another program takes a port first, starts over on new ones, which replace those in peers.</summary>
    private static ClusterProcesses Start(string[] peers, int count, Func<ClusterProcesses> create)
    {
        for (int start = 1; ; start++)
        {
            ClusterProcesses cluster = create();
            try
            {
                List<int> members = [.. Enumerable.Range(0, count)];
                members.ForEach(member => cluster.Launch(member));
                if (start == StartsMax || !HasLostAPort(cluster._commands[..count]!))
                {
                    members.ForEach(cluster.WaitUntilReady);
                    return cluster;
                }
            }
            catch (Exception)
            {
                cluster.Dispose();
                throw;
            }

            cluster.Dispose();
            FreeEndpoints(peers.Length).CopyTo(peers, 0);
        }
    }

    private static bool HasLostAPort(RunningCommand[] members)
    {
        static bool IsReady(RunningCommand member) => member.Errors.Contains(ReadyLine, StringComparison.Ordinal);

        SpinWait.SpinUntil(
            () => members.Any(static command => command.HasExited) || members.All(IsReady), TimeSpan.FromMinutes(1));
        return members.Any(static command =>
            command.HasExited && command.WaitForEnd().Errors.Contains("already in use", StringComparison.Ordinal));
    }

    /// <summary>Starts a member and does not wait for it.</summary>
    public void Launch(int member, params string[] flags)
    {
        _commands[member]?.Dispose();
        _commands[member] = RunningCommand.Start(
            [
                .. Program,
                "--name", $"m{member}",
                "--data-dir", Path.Combine(_directory, $"m{member}"),
                "--listen-client-urls", $"{_tls.Scheme}://{Endpoints[member]}",
                "--advertise-client-urls", $"{_tls.Scheme}://{Endpoints[member]}",
                "--listen-peer-urls", $"{_tls.Scheme}://{_peers[member]}",
                "--initial-advertise-peer-urls", $"{_tls.Scheme}://{_peers[member]}",
                .. _tls.Flags,
                .. _origins[member],
                .. flags,
            ]);
    }

    [GeneratedRegex("(?<=ETCD_INITIAL_CLUSTER=\")[^\"]+")]
    private static partial Regex InitialCluster();

    public void WaitUntilReady(int member) => WaitForLine(member, ReadyLine);

    public void WaitForLine(int member, string text) => Assert.That(
        _commands[member]!.WaitForErrors(text), Is.True, () => $"m{member}: {_commands[member]!.Errors}");
}
