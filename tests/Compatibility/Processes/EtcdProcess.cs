namespace Keelson.Compatibility.Processes;

/// <summary>The real etcd from .peers, as a single-member cluster.</summary>
internal sealed class EtcdProcess : EtcdApiProcess
{
    public static EtcdProcess StartNew(params string[] flags)
    {
        var etcd = new EtcdProcess { Flags = flags };
        etcd.Start();
        return etcd;
    }

    /// <summary>Starts with an https client URL and these TLS flags.</summary>
    public static EtcdProcess StartSecure(IEnumerable<string> flags)
    {
        var etcd = new EtcdProcess { Scheme = "https", Flags = [.. flags] };
        etcd.Start();
        return etcd;
    }

    /// <summary>Starts on a directory that etcdutl restores from a backup.</summary>
    public static EtcdProcess StartRestored(string backup, params string[] restoreOptions)
    {
        var etcd = new EtcdProcess();
        RunningCommand.Run(
            PeerPrograms.Etcdutl,
            ["snapshot", "restore", backup, "--data-dir", etcd.DataDirectory, .. restoreOptions]).RequireSuccess();
        etcd.Start();
        return etcd;
    }

    protected override RunningCommand Launch() =>
        RunningCommand.Start(
            PeerPrograms.Etcd,
            [
                .. CommonArguments,
                "--initial-advertise-peer-urls", PeerUrl,
                "--initial-cluster", $"default={PeerUrl}",
                // Speeds up tests that do not measure durability.
                "--unsafe-no-fsync",
            ]);
}
