using Keelson.Compatibility.Processes;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>
/// Programs with the clients that people use log in with a password, work inside of their role and are refused outside.
/// Each prints the same, errors included, with our server as with etcd. Over TLS, which Python's etcd3 demands for a
/// password.
/// </summary>
public sealed class PasswordClientTests
{
    private static readonly string[] Setup =
    [
        "put other 1", "user add root:root", "user add ann:secret", "role add mine",
        "role grant-permission mine readwrite mine/ --prefix", "user grant-role ann mine", "user grant-role root root",
        "auth enable",
    ];

    private readonly CertificateFolder _files = new();
    private EtcdProcess? _etcd;
    private StoreProcess? _store;

    [OneTimeSetUp]
    public void Start()
    {
        _files.Add(TlsSetting.Member).Dispose();
        string[] flags =
        [
            "--cert-file", _files.PathOf($"{TlsSetting.Member}.crt"),
            "--key-file", _files.PathOf($"{TlsSetting.Member}.key"),
        ];
        _etcd = EtcdProcess.StartSecure(flags);
        _store = StoreProcess.StartSecure(flags);
        Protect(_etcd);
        Protect(_store);
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _etcd?.Dispose();
        _store?.Dispose();
        _files.Dispose();
    }

    [TestCase("with-etcd3.py")]
    [TestCase("with-etcd3gw.py")]
    [TestCase("with-etcd3.mjs")]
    public void Program_WithPassword_PrintsTheSameAsWithEtcd(string program)
    {
        string expected = Run(program, _etcd!);
        TestContext.Out.WriteLine(expected);

        Assert.That(expected, Does.Match("put another's: .*permission denied"));
        Assert.That(Run(program, _store!), Is.EqualTo(expected));
    }

    private void Protect(EtcdApiProcess server)
    {
        string[] connection = ["--endpoints", server.ClientUrl, "--cacert", _files.AuthorityFile];
        foreach (string line in Setup)
        {
            RunningCommand.Run(PeerPrograms.Etcdctl, [.. connection, .. line.Split(' ')]).RequireSuccess();
        }
    }

    private string Run(string program, EtcdApiProcess server)
    {
        string path = PeerPrograms.TestData($"passwords/{program}");
        string[] arguments = [server.Endpoint, _files.AuthorityFile];
        if (program.EndsWith(".mjs", StringComparison.Ordinal))
        {
            return RunningCommand.Run(PeerPrograms.Node, [path, PeerPrograms.JavaScriptEtcdClient, .. arguments])
                .RequireSuccess();
        }

        var environment = new Dictionary<string, string>
        {
            ["PYTHONPATH"] = PeerPrograms.PythonPath,
            ["PYTHONDONTWRITEBYTECODE"] = "1",
        };
        return RunningCommand.Run(PeerPrograms.Python, [path, .. arguments], environment: environment)
            .RequireSuccess();
    }
}
