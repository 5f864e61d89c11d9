using Keelson.Chaos.Faults;
using Keelson.Chaos.Servers;
using Keelson.NodeAgent.Cri;

namespace Keelson.Chaos.Masters.Machines;

/// <summary>A node's containerd, in the node's network and with mounts of its own, which the agent shares.</summary>
internal sealed class NodeRuntime : IDisposable
{
    public const string Image = "localhost/busybox:1";

    private const string PauseImage = "localhost/pause:1";

    private static readonly string[] RequiredPrograms =
        ["/usr/bin/containerd", "/usr/sbin/runc", "/usr/bin/ctr", "/usr/bin/busybox"];

    /// <summary>Holds the node's namespaces, also while containerd is dead.</summary>
    private readonly SupervisedProcess _init;

    private readonly SupervisedProcess _daemon;
    private readonly string _folder;
    private long _lostAt;

    /// <param name="network">The file of its network namespace.</param>
    public NodeRuntime(string name, string network)
    {
        Name = name;
        _folder = Directory.CreateDirectory(Path.Combine(Sandbox.Folder, $"{name}-containerd")).FullName;
        string script = $"""
            set -e; mount --make-rshared /; hostname {name}
            for own in /var/log /var/lib/cni /run/containerd /run/netns /run/wireguard; do
                mkdir -p $own; mount -t tmpfs none $own
            done
            echo ready; exec sleep infinity
            """;
        _init = new SupervisedProcess(
            $"init of {name}",
            $"{_folder}.log",
            () => ["nsenter", $"--net={network}", "unshare", "--mount", "--uts", "sh", "-c", script]);
        _daemon = new SupervisedProcess(
            $"containerd of {name}",
            $"{_folder}.log",
            () => [.. CommandPrefix, "containerd", "-c", $"{_folder}/config.toml"]);
        Cri = new CriRuntime(Socket, TimeProvider.System);
    }

    /// <summary>Why this machine cannot run containers; null if it can.</summary>
    public static string? UnsupportedReason =>
        RequiredPrograms.FirstOrDefault(static path => !File.Exists(path)) is { } missing
            ? $"{missing} is not installed"
            : null;

    public string Name { get; }

    public string Socket => Path.Combine(_folder, "c.sock");

    /// <summary>It names a resolver at which nothing listens. The status warns of a file without any.</summary>
    public string ResolverFile => Path.Combine(_folder, "resolv.conf");

    public CriRuntime Cri { get; }

    /// <summary>When it last lost its power.</summary>
    public DateTimeOffset LostAt => new(Interlocked.Read(ref _lostAt), TimeSpan.Zero);

    /// <summary>The prefix that makes a command run on this node.</summary>
    public string[] CommandPrefix => ["nsenter", $"--target={_init.Id}", "--net", "--mount", "--uts"];

    public async Task StartAsync()
    {
        await File.WriteAllTextAsync(Path.Combine(_folder, "config.toml"), $"""
            version = 2
            root = "{_folder}/root"
            state = "/run/containerd"
            [grpc]
              address = "{Socket}"
            [plugins."io.containerd.grpc.v1.cri"]
              sandbox_image = "{PauseImage}"
              restrict_oom_score_adj = true
              [plugins."io.containerd.grpc.v1.cri".cni]
                bin_dir = "{_folder}/plugins"
                conf_dir = "{_folder}/cni"
            [plugins."io.containerd.internal.v1.opt"]
              path = "{_folder}/opt"
            """);
        await File.WriteAllTextAsync(ResolverFile, "nameserver 127.0.0.1\n");
        await BootAsync();
        ImportBusybox(PauseImage, "/bin/sh", "-c", "trap 'exit 0' TERM; while :; do sleep 3600 & wait; done");
        ImportBusybox(Image, "/bin/sh");
    }

    public void Import(string archive) => Tool.Run("ctr", "-a", Socket, "-n", "k8s.io", "images", "import", archive);

    /// <summary>Boots with fresh mounts, so everything that is not on the disk is reset.</summary>
    public async Task BootAsync()
    {
        _init.Start();
        await Polling.UntilAsync($"{Name} has booted", _ => Task.FromResult(_init.HasLoggedReady));
        await StartDaemonAsync();
    }

    /// <summary>Its containers go on.</summary>
    public void KillDaemon() => _daemon.Kill();

    /// <summary>Reports a runtime's failure as one that <see cref="Polling"/> expects.</summary>
    public static async Task<T> AskAsync<T>(Func<Task<T>> call)
    {
        try
        {
            return await call();
        }
        catch (Keelson.NodeAgent.Runtime.RuntimeException failure)
        {
            throw new IOException(failure.Message, failure);
        }
    }

    public Task StartDaemonAsync()
    {
        _daemon.Start();
        return Polling.UntilAsync($"{_daemon.Name} answers", async cancellation =>
        {
            _daemon.RequireRunning();
            return await AskAsync(async () => await Cri.StatusAsync(cancellation) is not null);
        });
    }

    /// <summary>Suspends all of the node's processes before it kills any, so that none sees another exit.</summary>
    /// <exception cref="MemberEndedException">The agent or the runtime had exited on its own.</exception>
    public void LosePower(SupervisedProcess agent)
    {
        agent.RequireRunning();
        _daemon.RequireRunning();
        string[] all = MachineProcesses.Freeze(_daemon.Id);
        Interlocked.Exchange(ref _lostAt, DateTimeOffset.UtcNow.UtcTicks);
        agent.Kill();
        _daemon.Kill();
        _init.Kill();
        Tool.TryRun("kill", ["-KILL", .. all]);
    }

    public void Dispose()
    {
        Cri.Dispose();
        _daemon.Dispose();
        _init.Dispose();
    }

    private void ImportBusybox(string name, params string[] command)
    {
        string archive = Path.Combine(_folder, "image.tar");
        TestImage.Write(archive, name, command);
        Import(archive);
    }
}
