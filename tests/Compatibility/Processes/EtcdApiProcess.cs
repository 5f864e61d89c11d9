
namespace Keelson.Compatibility.Processes;

/// <summary>A running server of etcd's v3 API with its own data directory, on free loopback ports.</summary>
internal abstract class EtcdApiProcess : IDisposable
{
    // Printed by etcd 3.5, and by keelson store, when clients can connect.
    private const string ReadyLine = "ready to serve client requests";
    private const int StartsMax = 3;
    private RunningCommand? _command;

    public string Directory { get; } = CreateDirectory();

    /// <summary>Flags in addition to those that all servers get.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];

    /// <summary>Of the client URL.</summary>
    public string Scheme { get; init; } = "http";

    public string DataDirectory => Path.Combine(Directory, "data");

    public string Endpoint { get; private set; } = "";

    public string PeerEndpoint { get; private set; } = "";

    public string ClientUrl => $"{Scheme}://{Endpoint}";

    public string PeerUrl => $"http://{PeerEndpoint}";

    /// <summary>Runs etcdctl against this server.</summary>
    public ProcessResult Etcdctl(IEnumerable<string> arguments, string input = "") =>
        RunningCommand.Run(PeerPrograms.Etcdctl, arguments, input, ClientEnvironment);

    public ProcessResult Etcdctl(params string[] arguments) => Etcdctl(arguments.AsEnumerable());

    public IReadOnlyDictionary<string, string> ClientEnvironment =>
        new Dictionary<string, string>(ClientSettings) { ["ETCDCTL_ENDPOINTS"] = Endpoint };

    /// <summary>What etcdctl needs beside the endpoint: certificates, a user.</summary>
    public IReadOnlyDictionary<string, string> ClientSettings { get; set; } = new Dictionary<string, string>();

    /// <summary>Stops the server in order; its data remains until <see cref="Dispose"/>.</summary>
    public ProcessResult Stop()
    {
        RunningCommand command = _command ?? throw new InvalidOperationException("the server was not started");
        command.Terminate();
        return command.WaitForEnd();
    }

    /// <summary>Starts or restarts the server on the same data and ports.</summary>
    public void Start()
    {
        for (int start = 1; ; start++)
        {
            if (Endpoint.Length == 0 || start > 1)
            {
                Endpoint = FreeEndpoint();
                PeerEndpoint = FreeEndpoint();
            }

            _command?.Dispose();
            _command = Launch();
            if (_command.WaitForErrors(ReadyLine))
            {
                return;
            }

            // Another process may take a free port before the server does.
            Assert.That(start, Is.LessThan(StartsMax), () => $"{GetType().Name} does not start: {_command.Errors}");
        }
    }

    public void Dispose()
    {
        _command?.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    protected abstract RunningCommand Launch();

    protected IEnumerable<string> CommonArguments =>
    [
        "--name", "default",
        "--data-dir", DataDirectory,
        "--listen-client-urls", ClientUrl,
        "--advertise-client-urls", ClientUrl,
        "--listen-peer-urls", PeerUrl,
        .. Flags,
    ];

    private static string CreateDirectory() =>
        System.IO.Directory.CreateTempSubdirectory("keelson-compatibility-").FullName;

    private static string FreeEndpoint() => $"127.0.0.1:{LoopbackPort.FindFree()}";
}
