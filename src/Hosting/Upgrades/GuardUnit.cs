using Keelson.Hosting.Installation;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Upgrades;

/// <summary>The service that runs <see cref="UpgradeGuard"/>, also after a reboot, until the upgrade ends.</summary>
internal sealed class GuardUnit(TimeProvider time)
{
    public const string Name = "keelson-upgrade.service";

    /// <summary>The flag by which the previous program runs as the guard.</summary>
    public const string Flag = "--guard";

    private const string Folder = "/etc/systemd/system";
    private const string UnitPath = $"{Folder}/{Name}";

    private readonly Systemctl _systemd = new(time);

    public async Task InstallAsync()
    {
        await _systemd.StopAsync(Name);
        PrivateFiles.Write(UnitPath, $"""
            # Written by `keelson upgrade`, and removed when that ends.
            [Unit]
            Description=Keelson (guard of an upgrade)
            RequiresMountsFor={UpgradeFolder.Root}
            StartLimitIntervalSec=0

            [Service]
            ExecStart={UpgradeFolder.Previous} upgrade {Flag}
            SyslogIdentifier=keelson-upgrade
            Restart=on-failure
            RestartSec=2

            [Install]
            WantedBy=multi-user.target

            """);

        // systemd warns about a unit that is not world-readable.
        File.SetUnixFileMode(UnitPath, File.GetUnixFileMode(UnitPath) | UnixFileMode.OtherRead);
        await _systemd.RunAsync("enable", Name);
        SnapshotRestore.Sync($"{Folder}/multi-user.target.wants");
        SnapshotRestore.Sync(Folder);
    }

    /// <summary>Does nothing if it runs.</summary>
    public Task StartAsync() => _systemd.RunAsync("start", "--no-block", Name);

    public async Task RemoveAsync()
    {
        if (File.Exists(UnitPath))
        {
            await _systemd.RunAsync("disable", "--now", Name);
            File.Delete(UnitPath);
            await _systemd.RunAsync("daemon-reload");
        }
    }
}
