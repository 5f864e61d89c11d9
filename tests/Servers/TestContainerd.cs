using System.Diagnostics;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;
using Keelson.Processes;

namespace Keelson.Servers;

/// <summary>
/// A containerd of its own, with its own socket, folders, images and pod network. Nothing else on the machine is
/// touched.
/// </summary>
public sealed class TestContainerd : IAsyncDisposable
{
    public const string Image = "localhost/busybox:1";

    /// <summary>The folders in .peers with containerd 1.7 and 2.1.</summary>
    public const string Trixie = "containerd", Forky = "containerd-forky";

    private const string Pause = "localhost/pause:1";
    private const string Forwarding = "/proc/sys/net/ipv4/ip_forward";

    private static readonly string[] Needed =
        ["/usr/bin/containerd", "/usr/sbin/runc", "/usr/bin/ctr", "/usr/lib/cni/bridge", "/usr/bin/busybox"];

    private readonly string _programs;
    private readonly string? _network;
    private readonly string _forwarding = File.ReadAllText(Forwarding);

    /// <summary>Other suites run daemons at the same time, and each deletes its bridge when it ends.</summary>
    private readonly int _subnet = Random.Shared.Next(256);

    private ChildProcess? _process;

    private TestContainerd(string folder, string programs, string? network)
    {
        _network = network;
        Folder = folder;
        _programs = programs;
    }

    public string Folder { get; }

    public string Socket => Path.Combine(Folder, "c.sock");

    /// <summary>How the addresses of its pods begin.</summary>
    public string PodAddressPrefix => $"10.245.{_subnet}.";

    /// <summary>Why this machine cannot run containers; null if it can.</summary>
    public static string? Error =>
        !OperatingSystem.IsLinux() ? "containers need Linux"
        : Environment.UserName != "root" ? "containers need root"
        : Needed.FirstOrDefault(static path => !File.Exists(path)) is { } missing ? $"{missing} is not installed"
        : null;

    private string Bridge => $"keelson-test{_subnet}";

    /// <summary>The folder with a containerd's programs. Skips the test if eng/peers.sh has not fetched them.</summary>
    /// <param name="peer"><see cref="Trixie"/> or <see cref="Forky"/>; empty for the system's.</param>
    public static string ProgramsOf(string peer)
    {
        string? folder = AppContext.BaseDirectory;
        while (folder is not null && !File.Exists(Path.Combine(folder, "Store.sln")))
        {
            folder = Path.GetDirectoryName(folder);
        }

        string programs = peer.Length == 0 ? "/usr/bin" : Path.Combine(folder ?? "", ".peers", peer, "usr/bin");
        if (!Directory.Exists(programs))
        {
            Assert.Ignore("eng/peers.sh has not fetched a later containerd");
        }

        return programs;
    }

    /// <param name="programs">The folder with the containerd to start.</param>
    /// <param name="network">The path of a network namespace in which it runs, without any network plugin.</param>
    /// <param name="sandboxImage">Any but the default is missing, so give it a network without a way out.</param>
    public static async Task<TestContainerd> StartAsync(
        string programs = "/usr/bin", string? network = null, string sandboxImage = Pause)
    {
        string folder = Directory.CreateTempSubdirectory("keelson-containers-").FullName;
        var daemon = new TestContainerd(folder, programs, network);
        daemon.Configure(sandboxImage);
        await daemon.RunAsync();
        daemon.Import(Pause, "/bin/sh", "-c", "trap 'exit 0' TERM; while :; do sleep 3600 & wait; done");
        daemon.Import(Image, "/bin/sh");
        return daemon;
    }

    /// <summary>The third word of "containerd github.com/containerd/containerd 1.7.24 …".</summary>
    public string Release => Run(Path.Combine(_programs, "containerd"), "--version").Split(' ')[2];

    public CriRuntime Connect() => new(Socket, TimeProvider.System);

    public bool HasOpen(string path) =>
        new DirectoryInfo($"/proc/{_process!.Id}/fd").EnumerateFileSystemInfos().Any(file => file.LinkTarget == path);

    /// <summary>Starts it, or starts it again.</summary>
    public async Task RunAsync()
    {
        string log = Path.Combine(Folder, "log");
        string[] arguments = ["-c", Path.Combine(Folder, "config.toml")];
        string program = Path.Combine(_programs, "containerd");
        ProcessStartInfo start =
            _network is null ? new(program, arguments) : new("nsenter", [$"--net={_network}", program, .. arguments]);
        // It finds its own shim by this path.
        start.Environment["PATH"] = $"{_programs}:{Environment.GetEnvironmentVariable("PATH")}";
        _process = new ChildProcess(start, (line, _) => File.AppendAllText(log, line + "\n"));
        using CriRuntime runtime = Connect();
        for (int tries = 0; tries < 1200; tries++)
        {
            try
            {
                await runtime.StatusAsync(CancellationToken.None);
                return;
            }
            catch (RuntimeException) when (!_process.HasExited)
            {
                await Task.Delay(50);
            }
        }

        throw new InvalidOperationException($"containerd did not start: {File.ReadAllText(log)}");
    }

    /// <summary>
    /// As when the power fails: it ends at once with its shims and their containers, and what was mounted in its folder
    /// is no longer. <see cref="RunAsync"/> starts it again.
    /// </summary>
    public async Task CrashAsync()
    {
        _process!.BeginKill();
        await _process.WaitForEndAsync();
        HashSet<string> doomed = [];
        foreach (string folder in Directory.GetDirectories($"{Folder}/state/io.containerd.runtime.v2.task/k8s.io"))
        {
            // The first process of a container or sandbox, and its parent, the shim.
            string first = await File.ReadAllTextAsync(Path.Combine(folder, "init.pid"));
            string? parent = !File.Exists($"/proc/{first}/status") ? null
                : File.ReadLines($"/proc/{first}/status").First(static item => item.StartsWith("PPid:"))[5..].Trim();
            bool isOwnShim = File.Exists($"/proc/{parent}/cmdline")
                && (await File.ReadAllTextAsync($"/proc/{parent}/cmdline")).Contains(Socket);
            doomed.UnionWith(isOwnShim ? [parent!, first] : []);
        }

        Run("kill", ["-KILL", .. doomed]);
        foreach (string place in File.ReadAllLines("/proc/self/mounts").Select(static line => line.Split(' ')[1])
            .Where(place => place.StartsWith($"{Folder}/")).Reverse())
        {
            Run("umount", "--lazy", place);
        }
    }

    /// <summary>Makes an image that runs the command.</summary>
    public void Import(string name, params string[] command)
    {
        string archive = Path.Combine(Folder, "image.tar");
        TestImage.Write(archive, name, command);
        Run("/usr/bin/ctr", "-a", Socket, "-n", "k8s.io", "images", "import", archive);
        File.Delete(archive);
    }

    public async Task RemovePodsAsync()
    {
        using CriRuntime runtime = Connect();
        foreach (RuntimeSandbox sandbox in await runtime.ListPodSandboxAsync("", CancellationToken.None))
        {
            await RemoveAsync(runtime, sandbox);
        }
    }

    /// <summary>Removes all pods, then everything else.</summary>
    public async ValueTask DisposeAsync()
    {
        await RemovePodsAsync();
        _process!.Terminate();
        await _process.WaitForEndAsync();
        if (_network is null)
        {
            Run("ip", "link", "delete", Bridge);
            File.WriteAllText(Forwarding, _forwarding);
        }

        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>One pod that stays must not keep the others and the daemon.</summary>
    private static async Task RemoveAsync(CriRuntime runtime, RuntimeSandbox sandbox)
    {
        try
        {
            await runtime.StopPodSandboxAsync(sandbox.Id, CancellationToken.None);
            await runtime.RemovePodSandboxAsync(sandbox.Id, CancellationToken.None);
        }
        catch (RuntimeException exception)
        {
            await TestContext.Progress.WriteLineAsync($"{sandbox.Id} stays: {exception.Message}");
        }
    }

    private static string Run(string program, params string[] arguments)
    {
        ProcessResult result = Subprocess.Run(program, arguments);
        string output = result.Text;
        if (!result.Succeeded)
        {
            TestContext.Progress.WriteLine($"{program} {string.Join(' ', arguments)}: {output}");
        }

        return output;
    }

    private void Configure(string sandboxImage)
    {
        File.WriteAllText(Path.Combine(Folder, "config.toml"), $"""
            version = 2
            root = "{Folder}/root"
            state = "{Folder}/state"
            [grpc]
              address = "{Socket}"
            [plugins."io.containerd.grpc.v1.cri"]
              sandbox_image = "{sandboxImage}"
              restrict_oom_score_adj = true
              # The first `ip netns add` of another suite mounts over /run/netns, and no sandbox in there can then stop.
              netns_mounts_under_state_dir = true
              enable_cdi = true
              cdi_spec_dirs = ["{Folder}/cdi"]
              [plugins."io.containerd.grpc.v1.cri".cni]
                bin_dir = "{(_network is null ? "/usr/lib/cni" : $"{Folder}/plugins")}"
                conf_dir = "{Folder}/cni"
              [plugins."io.containerd.grpc.v1.cri".registry]
                config_path = "{Folder}/hosts"
            [plugins."io.containerd.internal.v1.opt"]
              path = "{Folder}/opt"
            [plugins."io.containerd.nri.v1.nri"]
              socket_path = "{Folder}/nri.sock"
            """);
        Directory.CreateDirectory(Path.Combine(Folder, "cni"));
        if (_network is not null)
        {
            return;
        }

        File.WriteAllText(Path.Combine(Folder, "cni", "10-pods.conflist"), $$"""
            {"cniVersion":"0.4.0","name":"keelson-test","plugins":[{"type":"bridge","bridge":"{{Bridge}}",
            "isGateway":true,"ipMasq":false,"ipam":{"type":"host-local","dataDir":"{{Folder}}/ipam",
            "ranges":[[{"subnet":"{{PodAddressPrefix}}0/24"}]]} }]}
            """);
    }
}
