using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Keelson.Cluster;
using Keelson.Store;

namespace Keelson.Bench.Growth;

/// <summary>An empty store in a folder of its own: embedded, the only replica of a cluster, or on a server.</summary>
internal sealed class Site(DirectoryInfo folder, KeelsonConnection connection, Process? server) : IAsyncDisposable
{
    public IKeelsonStore Store => connection.Store;

    /// <summary>Of this process and the server together.</summary>
    public TimeSpan CpuTime => Environment.CpuUsage.TotalTime + (server?.TotalProcessorTime ?? TimeSpan.Zero);

    public static async Task<Site> OpenAsync(string keelson, string kind)
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-growth-");
        string data = Path.Combine(folder.FullName, "store");
        string url = FindFreeUrl();
        Process? server = kind == "server"
            ? Process.Start(
                keelson,
                [
                    "store", "--data-dir", data, "--log-level", "error", "--listen-peer-urls", FindFreeUrl(),
                    "--listen-client-urls", url, "--advertise-client-urls", url,
                ])
            : null;
        string text = kind switch
        {
            "server" => $"Endpoints={url};Timeout=00:01:00",
            "replica" => $"Directory={data};Replicas=1;Ordinal=0;Address=http://127.{{n}}.0.1:{new Uri(url).Port}",
            _ => $"Directory={data}",
        };
        return new Site(folder, await KeelsonConnection.OpenAsync(text), server);
    }

    public string PathOf(string name) => Path.Combine(folder.FullName, name);

    public async ValueTask DisposeAsync()
    {
        await connection.DisposeAsync();
        if (server is not null)
        {
            server.Kill();
            await server.WaitForExitAsync();
            server.Dispose();
        }

        folder.Delete(recursive: true);
    }

    private static string FindFreeUrl()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return $"http://{listener.LocalEndpoint}";
    }
}
