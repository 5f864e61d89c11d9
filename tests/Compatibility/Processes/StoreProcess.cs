namespace Keelson.Compatibility.Processes;

/// <summary>Our server as a process: <c>keelson store</c>.</summary>
internal sealed class StoreProcess : EtcdApiProcess
{
    public static StoreProcess StartNew(params string[] flags)
    {
        var store = new StoreProcess { Flags = flags };
        store.Start();
        return store;
    }

    /// <summary>Starts with an https client URL and these TLS flags.</summary>
    public static StoreProcess StartSecure(IEnumerable<string> flags)
    {
        var store = new StoreProcess { Scheme = "https", Flags = [.. flags] };
        store.Start();
        return store;
    }

    protected override RunningCommand Launch() => RunningCommand.Start(PeerPrograms.Keelson(
        [
            "store", .. CommonArguments, "--initial-advertise-peer-urls", PeerUrl,
            "--initial-cluster", $"default={PeerUrl}",
        ]));
}
