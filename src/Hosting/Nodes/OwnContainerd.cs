using System.Text.Json;
using Keelson.NodeAgent.Network.Cni;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// The containerd that <c>keelson setup</c> runs from the system's program. It shares no socket, image or setting with
/// the system's own, which may be Docker's, and has CRI turned off then.
/// </summary>
/// <param name="DataDirectory">The machine's.</param>
internal sealed record OwnContainerd(string DataDirectory)
{
    public const string Unit = "keelson-containerd.service";
    public const string StateFolder = "/run/keelson/containerd";
    public const string Socket = $"{StateFolder}/containerd.sock";

    /// <summary>Pinned, because containerd's default changes with its version, and users' archives have it.</summary>
    public const string PauseImage = "registry.k8s.io/pause:3.10";

    private const string Mark = "# Written by `keelson setup`, which replaces it.";

    /// <summary>False if the folder is missing, or is another containerd's.</summary>
    public bool IsConfigured => File.Exists(ConfigFile) && File.ReadLines(ConfigFile).FirstOrDefault() == Mark;

    public string RootFolder => Path.Combine(Folder, "root");

    public string Folder => Path.Combine(DataDirectory, "containerd");

    public string ConfigFile => Path.Combine(Folder, "config.toml");

    public string HostsFolder => Path.Combine(Folder, "hosts");

    /// <summary>In version 2 of the format, which containerd 1.6 to 2.x read (its cri/config.md).</summary>
    /// <param name="usesSystemd">Whether systemd manages the control groups of pods.</param>
    /// <param name="mayProtect">Whether processes may be protected from the out-of-memory killer.</param>
    public string Configure(bool usesSystemd, bool mayProtect) => $"""
        {Mark}
        version = 2
        root = {Quote(RootFolder)}
        state = "{StateFolder}"
        [grpc]
          address = "{Socket}"
        [plugins."io.containerd.internal.v1.opt"]
          path = {Quote(Path.Combine(Folder, "opt"))}
        [plugins."io.containerd.nri.v1.nri"]
          socket_path = "{StateFolder}/nri.sock"
        [plugins."io.containerd.grpc.v1.cri"]
          sandbox_image = "{PauseImage}"
          enable_cdi = true
          # Without this, a power cut can leave an image that was just pulled with empty files.
          image_pull_with_sync_fs = true
          restrict_oom_score_adj = {(mayProtect ? "false" : "true")}
        [plugins."io.containerd.grpc.v1.cri".cni]
          bin_dir = "{CniFolders.Default.Programs}"
          conf_dir = "{CniFolders.Default.Configuration}"
        [plugins."io.containerd.grpc.v1.cri".registry]
          config_path = {Quote(HostsFolder)}
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
          runtime_type = "io.containerd.runc.v2"
        [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
          SystemdCgroup = {(usesSystemd ? "true" : "false")}

        """;

    /// <summary>TOML's basic strings have JSON's escapes.</summary>
    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";
}
