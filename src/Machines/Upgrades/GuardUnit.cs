using Keelson.Base.Tasks;
using Keelson.Machines.Installation;
using Keelson.Rpc.Certificates;

namespace Keelson.Machines.Upgrades;

/// <summary>The service that runs <see cref="UpgradeGuard"/>, also after a reboot, until the upgrade ends.</summary>
internal sealed class GuardUnit(TimeProvider time)
{
    public const string Name = "keelson-upgrade.service";

    /// <summary>The flag by which the previous program runs as the guard.</summary>
    public const string Flag = "--guard";

    private const string Folder = "/etc/systemd/system";
    private const string UnitPath = $"{Folder}/{Name}";

    private readonly Systemctl _systemd = new(time);

    /// <summary>The proxy's variables as a file for systemd (systemd.exec(5), EnvironmentFile).</summary>
    public static string DescribeProxy(Func<string, string?> environment) => string.Concat(
        from name in ProxyVariables.Names
        let value = environment(name)
        where !string.IsNullOrEmpty(value)
        select $"{name}=\"{string.Concat(value.Select(Escape))}\"\n");

    /// <summary>
    /// The guard gets this service's proxy, since it must reach the masters as the node does. That is kept out of the
    /// unit, because its URL may have a password.
    /// </summary>
    public async Task InstallAsync()
    {
        await _systemd.StopAsync(Name);
        PrivateFiles.Write(UpgradeFolder.Proxy, DescribeProxy(Environment.GetEnvironmentVariable));
        PrivateFiles.Write(UnitPath, $"""
            # Written by `keelson upgrade`, and removed when that ends.
            [Unit]
            Description=Keelson (guard of an upgrade)
            RequiresMountsFor={UpgradeFolder.Root}
            StartLimitIntervalSec=0

            [Service]
            ExecStart={UpgradeFolder.Previous} upgrade {Flag}
            EnvironmentFile=-{UpgradeFolder.Proxy}
            SyslogIdentifier=keelson-upgrade
            Restart=on-failure
            RestartSec=2

            [Install]
            WantedBy=multi-user.target

            """);

        // systemd warns about a unit that is not world-readable.
        File.SetUnixFileMode(UnitPath, File.GetUnixFileMode(UnitPath) | UnixFileMode.OtherRead);
        await _systemd.RunAsync("enable", Name);
        DurableFiles.SyncDirectory($"{Folder}/multi-user.target.wants");
        DurableFiles.SyncDirectory(Folder);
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

    private static string Escape(char letter) => letter is '"' or '\\' or '$' or '`' ? $"\\{letter}" : $"{letter}";
}
