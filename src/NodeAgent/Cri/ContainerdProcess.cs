using System.Net.Sockets;
using System.Runtime.InteropServices;
using Keelson.Base.Net;
using Keelson.NodeAgent.Files;

namespace Keelson.NodeAgent.Cri;

/// <summary>
/// Reads the configuration of the containerd 2 that listens at a socket. It no longer reports the settings for images
/// through CRI, so its own program is asked to print them, with all imports and defaults.
/// </summary>
internal sealed class ContainerdProcess(string socketPath, TimeProvider time)
{
    private const string DefaultConfig = "/etc/containerd/config.toml";

    /// <summary>SOL_SOCKET and SO_PEERCRED (unix(7)).</summary>
    private const int SocketLevel = 1;
    private const int PeerCredentials = 17;

    private static readonly TimeSpan DumpTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The value of --config or -c, in each spelling that Go's package flag takes.</summary>
    public static string ConfigFileIn(IReadOnlyList<string> arguments)
    {
        string file = DefaultConfig;
        for (int index = 1; index < arguments.Count; index++)
        {
            string[] flag = arguments[index].Split('=', 2);
            if (flag[0] is "-c" or "--c" or "-config" or "--config")
            {
                file = flag is [_, var value] ? value : arguments.ElementAtOrDefault(++index) ?? file;
            }
        }

        return file;
    }

    public async Task<PullSettings> ReadPullSettingsAsync(string version, CancellationToken cancellation)
    {
        try
        {
            string process = await FindAsync(cancellation);
            string[] arguments = (await File.ReadAllTextAsync($"{process}/cmdline", cancellation)).Split('\0');
            string workingFolder = new FileInfo($"{process}/cwd").LinkTarget ?? "/";
            string config = Path.GetFullPath(ConfigFileIn(arguments), workingFolder);
            // The link leads to the running program even if an upgrade has replaced its file.
            string dump = await new Tool($"{process}/exe", time) { Timeout = DumpTimeout }
                .RunAsync(["--config", config, "config", "dump"], cancellation);
            var settings = PullSettings.OfVersion2(dump, version);
            return settings.HostsFolder is { } folder
                ? settings with { HostsFolder = Path.GetFullPath(folder, workingFolder) }
                : settings;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new PullSettings
            {
                IsUnknown = true,
                Obstacle = $"containerd's registry.config_path is not known ({exception.Message}). Give its value "
                    + "as --registry-hosts-dir",
            };
        }
    }

    /// <summary>Only a containerd of root is run: another user's program must not get this process' rights.</summary>
    /// <returns>The folder of containerd's process in /proc.</returns>
    private async Task<string> FindAsync(CancellationToken cancellation)
    {
        await using var stream = (NetworkStream)await UnixDialer.ConnectAsync(socketPath, cancellation);
        int[] peer = new int[3];
        stream.Socket.GetRawSocketOption(SocketLevel, PeerCredentials, MemoryMarshal.AsBytes(peer.AsSpan()));
        (int id, int user) = (peer[0], peer[1]);
        string process = string.Create(CultureInfo.InvariantCulture, $"/proc/{id}");
        string program = Path.GetFileName(new FileInfo($"{process}/exe").LinkTarget ?? "");
        return user == 0 && program.StartsWith("containerd", StringComparison.Ordinal)
            ? process
            : throw new IOException($"no containerd of root is visible behind {socketPath}");
    }
}
