using Keelson.Hosting.Nodes;
using Keelson.Machines.Installation;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;

namespace Keelson.Tools.Units;

/// <summary>Installs and starts the <see cref="OwnContainerd"/>.</summary>
internal static class ContainerdUnit
{
    public const string Role = "containerd";

    private const string ScoreFile = "/proc/self/oom_score_adj";

    /// <summary>Containers keep running while containerd restarts.</summary>
    /// <exception cref="IOException">containerd does not start.</exception>
    public static async Task StartAsync(OwnContainerd containerd, UnitFolder folder)
    {
        var systemd = new Systemctl(TimeProvider.System);
        string program = new Tool("containerd", TimeProvider.System).Find()
            ?? throw new IOException("containerd is not installed");
        folder.RequireWritable(Role);
        Array.ForEach([containerd.DataDirectory, containerd.Folder], PrivateFiles.CreateDirectory);
        PrivateFiles.Write(containerd.ConfigFile, containerd.Configure(Preflight.HasUnifiedCgroups, MayProtect()));
        folder.Write(Role, TextOf(program, containerd));
        await systemd.RunAsync("daemon-reload");
        try
        {
            await systemd.RunAsync("restart", OwnContainerd.Unit);
        }
        catch (IOException exception)
        {
            throw new IOException(
                $"containerd does not start:\n{await systemd.ReadLogAsync(OwnContainerd.Unit)}", exception);
        }
    }

    /// <summary>This unit is not enabled: the unit of the node wants it.</summary>
    private static string TextOf(string program, OwnContainerd containerd) => $"""
        {UnitFile.Mark}
        [Unit]
        Description=Keelson (containerd)
        After=network.target
        RequiresMountsFor={UnitValue.Word(containerd.DataDirectory)}
        StartLimitIntervalSec=0

        [Service]
        Type=notify
        ExecStartPre=-/sbin/modprobe overlay
        ExecStart={UnitValue.Word(program)} --config {UnitFile.ArgumentOf(containerd.ConfigFile)}
        SyslogIdentifier={UnitPlan.NameOf(Role)}
        Restart=always
        RestartSec=2
        LimitNOFILE=1048576
        LimitCORE=infinity
        TasksMax=infinity
        # Containers outlive it.
        KillMode=process
        Delegate=yes
        OOMScoreAdjust=-999

        """;

    /// <summary>Some containers forbid a lower OOM score, and runc would then fail for every pod.</summary>
    private static bool MayProtect()
    {
        try
        {
            string before = File.ReadAllText(ScoreFile);
            File.WriteAllText(ScoreFile, "-998");
            File.WriteAllText(ScoreFile, before);
            return true;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
