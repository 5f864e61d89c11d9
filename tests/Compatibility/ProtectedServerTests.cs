using System.Text.Json.Nodes;
using Keelson.Compatibility.Processes;
using Keelson.Compatibility.Transcripts;
using Keelson.Wire;

namespace Keelson.Compatibility;

/// <summary>Certificates and passwords in one cluster: etcdctl and curl get what a real etcd gives them.</summary>
public sealed class ProtectedServerTests
{
    private const string Root = "root:root";

    private static readonly (string Path, string Body, string User)[] JsonCalls =
    [
        ("/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""", ""),
        ("/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""", "nonsense"),
        ("/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""", "root"),
        ("/v3/kv/range", """{"key":"YQ=="}""", "ann"),
        ("/v3/kv/put", """{"key":"YQ==","value":"Mg=="}""", "ann"),
        ("/v3/kv/range", """{"key":"YQ==","range_end":"AA=="}""", "ann"),
        ("/v3/kv/txn", """{"success":[{"request_range":{"key":"Yg=="}}]}""", "ann"),
        ("/v3/auth/user/get", """{"name":"ann"}""", "ann"),
        ("/v3/auth/user/get", """{"name":"root"}""", "ann"),
        ("/v3/auth/user/list", "{}", "root"),
        ("/v3/auth/role/get", """{"role":"some"}""", "root"),
        ("/v3/auth/authenticate", """{"name":"ann","password":"wrong"}""", ""),
        ("/v3/auth/user/delete", """{"name":"root"}""", "ann"),
        ("/v3/auth/status", "{}", ""),
        ("/v3/auth/status", "{}", "ann"),
        ("/v3/auth/status", "{}", "root"),
    ];

    private CertificateFolder _files = null!;

    [SetUp]
    public void SetUp()
    {
        _files = new CertificateFolder();
        _files.Add(TlsSetting.Member).Dispose();
        _files.Add("client").Dispose();
    }

    [TearDown]
    public void TearDown() => _files.Dispose();

    // Goal: whoever proves who it is gets what an open server gives.
    [TestCase("keys.txt")]
    [TestCase("leases.txt")]
    [TestCase("watches.txt")]
    public void Script_OfRootOverTls_ShowsWhatEtcdShowed(string script)
    {
        using StoreProcess store = StoreProcess.StartSecure(Flags);
        store.ClientSettings = Certificates;
        Protect(store);
        store.ClientSettings = new Dictionary<string, string>(Certificates) { ["ETCDCTL_USER"] = Root };

        Assert.That(ScriptRun.Play(script, store), Is.EqualTo(ScriptFile.Read(script)));
    }

    [Test]
    public async Task Script_WithUsersOfCertificates_ShowsWhatEtcdShows()
    {
        using EtcdProcess etcd = EtcdProcess.StartSecure(Flags);
        using StoreProcess store = StoreProcess.StartSecure(Flags);
        etcd.ClientSettings = store.ClientSettings = Certificates;
        Task<string> expected = Task.Run(() => ScriptRun.Play("certificate-users.txt", etcd));
        Assert.That(ScriptRun.Play("certificate-users.txt", store), Is.EqualTo(await expected));
    }

    /// <summary>Without certificates of clients: etcd does not take their names from the gateway.</summary>
    [Test]
    public void Curl_WithTokensOverTls_GetsEtcdsAnswers()
    {
        string[] flags =
        [
            "--cert-file", _files.PathOf($"{TlsSetting.Member}.crt"), "--key-file",
            _files.PathOf($"{TlsSetting.Member}.key"), "--bcrypt-cost", "4",
        ];
        using EtcdProcess etcd = EtcdProcess.StartSecure(flags);
        using StoreProcess store = StoreProcess.StartSecure(flags);
        Dictionary<string, string> theirs = LogIn(etcd);
        Dictionary<string, string> ours = LogIn(store);
        foreach ((string path, string body, string user) in JsonCalls)
        {
            string expected = Post(etcd, path, body, theirs.GetValueOrDefault(user, user));
            string actual = Post(store, path, body, ours.GetValueOrDefault(user, user));
            Assert.That(actual, Is.EqualTo(expected), $"{user}: {path} {body}");
        }
    }

    private IEnumerable<string> Flags => [.. TlsSetting.ForClients(_files), "--bcrypt-cost", "4"];

    private Dictionary<string, string> Certificates =>
        new(new TlsSetting(_files).ClientEnvironment);

    private static void Protect(EtcdApiProcess server)
    {
        server.Etcdctl("user", "add", Root).RequireSuccess();
        server.Etcdctl("user", "grant-role", "root", "root").RequireSuccess();
        server.Etcdctl("auth", "enable").RequireSuccess();
    }

    /// <summary>The tokens of two users, of whom one may read a key.</summary>
    private Dictionary<string, string> LogIn(EtcdApiProcess server)
    {
        server.ClientSettings = Certificates;
        server.Etcdctl("user", "add", "ann:secret").RequireSuccess();
        server.Etcdctl("role", "add", "some").RequireSuccess();
        server.Etcdctl("role", "grant-permission", "some", "read", "a").RequireSuccess();
        server.Etcdctl("user", "grant-role", "ann", "some").RequireSuccess();
        Protect(server);
        return new() { ["root"] = TokenOf("root", "root"), ["ann"] = TokenOf("ann", "secret") };

        string TokenOf(string name, string password) => JsonNode.Parse(
            Curl(server, "/v3/auth/authenticate", $$"""{"name":"{{name}}","password":"{{password}}"}""", "").Output)!
            ["token"]!.GetValue<string>();
    }

    private string Post(EtcdApiProcess server, string path, string body, string token) =>
        GatewayClient.Comparable(Curl(server, path, body, token).Output);

    private ProcessResult Curl(EtcdApiProcess server, string path, string body, string token)
    {
        string[] authorization = token.Length == 0 ? [] : ["-H", $"Authorization: {token}"];
        ProcessResult result = RunningCommand.Run(
            "curl",
            ["-sS", "--cacert", _files.AuthorityFile, .. authorization, "-d", body, $"{server.ClientUrl}{path}"]);
        result.RequireSuccess();
        return result;
    }
}
