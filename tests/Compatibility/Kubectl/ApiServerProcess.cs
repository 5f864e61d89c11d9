using System.Net;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Kubectl;

/// <summary>The API server as a process, with a kubeconfig.</summary>
internal sealed class ApiServerProcess : IDisposable
{
    private const string ServerField = "server: https://";

    private readonly string _directory = Directory.CreateTempSubdirectory("keelson-up-").FullName;
    private readonly RunningCommand _command;

    private ApiServerProcess(string role, params string[] arguments)
    {
        _command = RunningCommand.Start(PeerPrograms.Keelson(
            [
                role, "--data-dir", _directory, "--token-auth-file", PeerPrograms.TestData("users/tokens.csv"),
                .. arguments,
            ]));
    }

    /// <summary>Credentials of the administrator and, with <c>--user ann</c>, of an ordinary user.</summary>
    public string Kubeconfig => $"{AdminKubeconfig}:{PeerPrograms.TestData("users/ann.kubeconfig")}";

    /// <summary>The address it listens on.</summary>
    public IPEndPoint EndPoint => IPEndPoint.Parse(
        File.ReadLines(AdminKubeconfig).Single(line => line.Contains(ServerField, StringComparison.Ordinal))
            .Split(ServerField)[1]);

    public string AdminKubeconfig => Path.Combine(_directory, "admin.kubeconfig");

    /// <summary>The store of <c>keelson up</c>, as etcd's clients name it.</summary>
    public string StoreUrl => $"unix://{Path.Combine(_directory, "store.sock")}";

    private Dictionary<string, string> Environment =>
        new() { ["KUBECONFIG"] = AdminKubeconfig, ["HOME"] = _directory };

    /// <summary>Starts <c>keelson up</c> with the API server and its store alone.</summary>
    public static ApiServerProcess Start(params string[] flags) =>
        StartUp(["--disable-controllers", "--disable-scheduler", "--simulated-nodes", "0", .. flags]);

    /// <summary>Starts all of <c>keelson up</c>: pods run on simulated nodes.</summary>
    public static ApiServerProcess StartWithNodes(params string[] flags) => StartUp(flags);

    /// <summary>Starts <c>keelson up</c> without controllers and scheduler: others do their work.</summary>
    public static ApiServerProcess StartWithNodesOnly() => StartUp("--disable-controllers", "--disable-scheduler");

    /// <summary>Starts <c>keelson apiserver</c> over a store that may not run yet.</summary>
    public static ApiServerProcess StartOver(string storeUrl) =>
        new("apiserver", "--secure-port", "0", "--etcd-servers", storeUrl);

    public void WaitUntilReady() =>
        Assert.That(_command.WaitForOutput("Ctrl+C stops it"), Is.True, () => _command.Errors);

    public void WaitForErrors(string text) => Assert.That(_command.WaitForErrors(text), Is.True, () => _command.Errors);

    /// <summary>Stops it in order, as systemd does.</summary>
    public ProcessResult Stop()
    {
        _command.Terminate();
        return _command.WaitForEnd();
    }

    /// <summary>Writes a kubeconfig with another server address and returns its path.</summary>
    public string WriteKubeconfig(IPEndPoint address)
    {
        string path = Path.Combine(_directory, $"{address.Port}.kubeconfig");
        File.WriteAllText(path, File.ReadAllText(AdminKubeconfig).Replace(
            $"{ServerField}{EndPoint}", $"{ServerField}{address}", StringComparison.Ordinal));
        return path;
    }

    /// <summary>Runs kubectl as administrator, requires success and returns its output.</summary>
    public string Kubectl(params IEnumerable<string> arguments) =>
        RunningCommand.Run(PeerPrograms.Kubectl("kubectl"), arguments, environment: Environment).RequireSuccess();

    /// <summary>The same for a command that keeps running.</summary>
    public RunningCommand Start(params IEnumerable<string> arguments) =>
        RunningCommand.Start(PeerPrograms.Kubectl("kubectl"), arguments, Environment);

    public void Dispose()
    {
        _command.Dispose();
        Directory.Delete(_directory, recursive: true);
    }

    private static ApiServerProcess StartUp(params string[] arguments)
    {
        var server = new ApiServerProcess("up", ["--api-port", "0", .. arguments]);
        server.WaitUntilReady();
        return server;
    }
}
