using Keelson.Bench.Load.Servers;
using Keelson.Cluster;
using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>An empty store in a folder of its own: embedded, the only replica of a cluster, or on a server.</summary>
internal sealed class Site(DirectoryInfo folder, KeelsonConnection connection, ServerProcess? server)
    : IAsyncDisposable
{
    public IKeelsonStore Store => connection.Store;

    /// <summary>Of this process and the server together.</summary>
    public TimeSpan CpuTime => Environment.CpuUsage.TotalTime + TimeSpan.FromSeconds(server?.Sample().CpuSeconds ?? 0);

    public static async Task<Site> OpenAsync(string keelson, string kind)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-growth-");
        string data = Path.Combine(folder.FullName, "store");
        ServerProcess? server =
            kind == "server" ? ServerProcess.StartFresh(new ServerKind("keelson", keelson, ["store"]), data) : null;
        string text = kind switch
        {
            "server" => $"Endpoints=http://{server!.Client};Timeout=00:01:00",
            "replica" => $"Directory={data};Replicas=1;Ordinal=0;"
                + $"Address=http://127.{{n}}.0.1:{MemberPlan.FreePorts(1)[0].Port}",
            _ => $"Directory={data}",
        };
        return new Site(folder, await KeelsonConnection.OpenAsync(text), server);
    }

    public string PathOf(string name) => Path.Combine(folder.FullName, name);

    public async ValueTask DisposeAsync()
    {
        await connection.DisposeAsync();
        server?.Dispose();
        folder.Delete(recursive: true);
    }
}
