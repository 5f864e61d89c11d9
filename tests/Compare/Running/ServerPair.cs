using System.Text;
using Keelson.Bench.Api.Servers;
using Keelson.Bench.Load.Servers;
using Keelson.Compare.Generators;

namespace Keelson.Compare.Running;

/// <summary>
/// The processes of a run: on loopback, without controllers, and with data that is removed at the end.
/// </summary>
internal sealed class ServerPair(string folder) : IDisposable
{
    private readonly Stack<IDisposable> _owned = [];

    public Task<ComparedServer> StartUpstreamAsync(string program, string etcd)
    {
        ServerProcess store =
            Own(ServerProcess.StartFresh(new ServerKind("etcd", etcd, ["--unsafe-no-fsync"]), folder));
        return ConnectAsync(Own(KubeApiServerPlan.Start(program, folder, store.Client, "--allow-privileged")));
    }

    public Task<ComparedServer> StartKeelsonAsync(string program) =>
        ConnectAsync(Own(PodServer.StartEmpty(program, folder, null, $"--emulated-version={DescribedKinds.Version}")));

    public Task<ComparedServer> StartReleaseAsync(string release) =>
        ConnectAsync(Own(PodServer.StartEmpty(release, folder)));

    /// <summary>The program, on the data of a cluster that the release began.</summary>
    public Task<ComparedServer> StartUpgradedAsync(string release, string program)
    {
        using ServerProcess first = PodServer.StartEmpty(release, folder);
        first.Stop();
        var plan = new ApiServerPlan(store: null);
        ServerProcess next = Own(new ServerProcess(new ServerKind("keelson", program, [plan.Command]), folder, plan));
        Directory.Delete(next.Folder);
        Directory.Move(first.Folder, next.Folder);
        next.Start();
        return ConnectAsync(next);
    }

    public void Dispose()
    {
        while (_owned.TryPop(out IDisposable? owned))
        {
            owned.Dispose();
        }
    }

    private async Task<ComparedServer> ConnectAsync(ServerProcess process)
    {
        ServerAccess access = Own(new ServerAccess(process));
        HttpClient http = Own(new HttpClient(new SocketsHttpHandler
        {
            SslOptions = access.MakeTls(),
            UseProxy = false,
            AllowAutoRedirect = false,
            ResponseHeaderEncodingSelector = static (_, _) => Encoding.UTF8,
        }));
        http.DefaultRequestHeaders.Authorization = new("Bearer", ApiServerPlan.Administrator);
        var server = new ComparedServer(http, access.Address);
        await server.PrepareAsync();
        return server;
    }

    private T Own<T>(T value)
        where T : IDisposable
    {
        _owned.Push(value);
        return value;
    }
}
