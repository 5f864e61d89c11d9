using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Client;
using Keelson.NodeAgent.Credentials;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.RbacV1;
using NUnit.Framework.Constraints;

namespace Keelson.NodeAgent.Tests.Credentials;

/// <summary>
/// Goal: a node gets and keeps a certificate that a real API server accepts, or says what to do. Method: the test
/// decides on each request in the controllers' place.
/// </summary>
[Category("Long")]
internal sealed class NodeCredentialsTests
{
    private static readonly TimeSpan Life = TimeSpan.FromDays(100);

    private TestServer _server = null!;
    private ApiClient _admin = null!;
    private NodeClock _time = null!;
    private CancellationTokenSource _timeout = null!;
    private HashSet<string> _decided = null!;

    private string Folder => Path.GetDirectoryName(_server.KubeconfigPath)!;

    private string Bootstrap => Path.Combine(Folder, "bootstrap.kubeconfig");

    private string Pair => $"{Options.Kubeconfig}.pem";

    private ClientOptions Options => new() { Kubeconfig = Path.Combine(Folder, "it's", "node.conf"), Time = _time };

    [SetUp]
    public async Task StartAsync()
    {
        _server = await TestServer.StartAsync();
        _admin = _server.Connect();
        _time = new NodeClock();
        _decided = [];
        _timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await _admin.CreateAsync(new ClusterRoleBinding
        {
            Metadata = { Name = "joining" },
            RoleRef = { Kind = "ClusterRole", Name = "system:node-bootstrapper" },
            Subjects = [new() { Kind = "Group", Name = "system:bootstrappers" }],
        });
        await _admin.CreateAsync(new Secret
        {
            Metadata = { Namespace = "kube-system", Name = "bootstrap-token-abcdef" },
            Type = "bootstrap.kubernetes.io/token",
            StringData = new()
            {
                ["token-id"] = "abcdef",
                ["token-secret"] = "0123456789abcdef",
                ["usage-bootstrap-authentication"] = "true",
            },
        });
        WriteBootstrap("abcdef.0123456789abcdef");
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _timeout.CancelAsync();
        _timeout.Dispose();
        await _server.DisposeAsync();
    }

    [Test]
    public async Task Token_BecomesACertificate_InPrivateFiles_AndIsNotNeededAgain()
    {
        Assert.That(await JoinAsync(), Is.EqualTo("system:bootstrap:abcdef"));
        File.Delete(Bootstrap);
        await PrepareAsync();
        UserInfo user = await WhoAsync(ApiClient.Connect(Options));
        Assert.That(user.Username, Is.EqualTo("system:node:annex"));
        Assert.That(user.Groups, Has.Member("system:nodes"));
        Assert.That(
            Directory.GetFiles(Path.GetDirectoryName(Pair)!).Select(File.GetUnixFileMode),
            Has.Exactly(2).EqualTo(UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [TestCase("the kubeconfig was not written")]
    [TestCase("the key is lost")]
    [TestCase("the certificate ran out")]
    [TestCase("the node has another name")]
    public async Task Token_IsUsedAgain_If(string what)
    {
        await JoinAsync(age: what.Contains("ran out") ? Life : TimeSpan.Zero);
        File.Delete(what.Contains("kubeconfig") ? Options.Kubeconfig! : what.Contains("key") ? Pair : $"{Pair}.none");
        string name = what.Contains("name") ? "shed" : "annex";
        Assert.That(await JoinAsync(name), Is.EqualTo("system:bootstrap:abcdef"));
        Assert.That((await WhoAsync(ApiClient.Connect(Options))).Username, Is.EqualTo($"system:node:{name}"));
    }

    [Test]
    public async Task Certificate_IsRenewed_WithANewKey_AndConnectionsMoveToIt()
    {
        await JoinAsync();
        File.Delete(Bootstrap);
        ApiClient client = ApiClient.Connect(Options);
        async Task<string> ShownAsync() =>
            (await WhoAsync(client)).Extra!["authentication.kubernetes.io/credential-id"][0];
        string KeyOfFile() => X509Certificate2.CreateFromPemFile(Pair).GetPublicKeyString();
        (string shown, string key) = (await ShownAsync(), KeyOfFile());
        _time.Ahead = Life * 0.91;
        _ = new NodeCredentials("annex", Options, null).RenewAsync(client, _timeout.Token);
        Assert.That(await DecideAsync("Approved"), Is.EqualTo("system:node:annex"));
        while (await ShownAsync() == shown)
        {
            await Task.Delay(20, _timeout.Token);
        }

        Assert.That(KeyOfFile(), Is.Not.EqualTo(key));
    }

    [Test]
    public void Renewals_AreSpreadOverTheLastThirdOfALife()
    {
        double[] shares = [.. Enumerable.Range(0, 50).Select(_ =>
        {
            using X509Certificate2 one =
                _server.Certificates.Clients.Sign(new("CN=a"), "", null, _time.GetUtcNow(), Life);
            var read =
                ClientCertificate.Of(one.ExportCertificatePem(), one.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
            return (read.End - read.Renewal) / Life;
        })];
        Assert.That(shares, Has.All.InRange(0.099, 0.301).And.Some.LessThan(0.2).And.Some.GreaterThan(0.2));
    }

    [Test]
    public async Task EachRefusal_SaysWhatToDo()
    {
        Task denied = PrepareAsync();
        await DecideAsync("Denied");
        Assert.That(() => denied, Says("is denied (ByTest): ask"));
        _time.SkipsLongWaits = true;
        Assert.That(() => PrepareAsync(), Says("nobody approved and signed the request node-csr-"));
        WriteBootstrap("abcdef.0000000000000000");
        Assert.That(() => PrepareAsync(), Says("has expired or is unknown: join again with a new token"));
    }

    [Test]
    public async Task CertificateThatRanOut_WithoutAToken_SaysToJoinAgain()
    {
        await JoinAsync(age: Life);
        Assert.That(
            () => new NodeCredentials("annex", Options, null).PrepareAsync(_timeout.Token),
            Says("certificate expired at").And.Message.Contains("join again with a new token"));
    }

    [Test]
    public async Task CertificateThatRanOut_OnAnAutonomousNode_IsRenewedWithoutAToken()
    {
        await JoinAsync(age: Life);
        File.Delete(Bootstrap);
        await _admin.CreateAsync(new Node
        {
            Metadata = { Name = "annex", Annotations = new() { [WellKnown.AutonomousAnnotation] = "true" } },
        });

        Assert.That(await JoinAsync(), Is.EqualTo("system:node:annex"));
        Assert.That((await WhoAsync(ApiClient.Connect(Options))).Username, Is.EqualTo("system:node:annex"));
    }

    private static Constraint Says(string text) => Throws.TypeOf<IOException>().With.Message.Contains(text);

    private static async Task<UserInfo> WhoAsync(ApiClient client) =>
        (await client.CreateAsync(new SelfSubjectReview())).Status.UserInfo;

    private Task PrepareAsync(string name = "annex") =>
        new NodeCredentials(name, Options, Bootstrap).PrepareAsync(_timeout.Token);

    private async Task<string> JoinAsync(string name = "annex", TimeSpan age = default)
    {
        Task<string> decision = DecideAsync("Approved", age);
        await PrepareAsync(name);
        return await decision;
    }

    /// <returns>Who has made the next request.</returns>
    private async Task<string> DecideAsync(string decision, TimeSpan age = default)
    {
        CertificateSigningRequest request = await _admin
            .WatchAsync<CertificateSigningRequest>(cancellation: _timeout.Token)
            .Select(static next => next.Object).FirstAsync(request => _decided.Add(request.Metadata.Name));
        request.Status.Conditions = [new() { Type = decision, Status = "True", Reason = "ByTest" }];
        string name = request.Metadata.Name;
        request = (CertificateSigningRequest)await _admin.Connection.SendAsync(
            new(ApiVerb.Update, request.Kind) { Name = name, Subresource = "approval", Body = request },
            _timeout.Token);
        if (decision == "Approved")
        {
            DateTimeOffset start = DateTimeOffset.UtcNow.AddMinutes(-1) - age;
            X509Certificate2 authority = _server.Certificates.Clients.Certificate;
            using ECDsa signer = authority.GetECDsaPrivateKey()!;
            using X509Certificate2 signed = CertificateRequest
                .LoadSigningRequestPem(Encoding.ASCII.GetString(request.Spec.Request!), HashAlgorithmName.SHA256)
                .Create(authority.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), start, start + Life, [1]);
            request.Status.Certificate = Encoding.ASCII.GetBytes(signed.ExportCertificatePem());
            await _admin.UpdateStatusAsync(request);
        }

        return request.Spec.Username;
    }

    private void WriteBootstrap(string token) => File.WriteAllText(Bootstrap, $$"""
        current-context: a
        contexts: [{name: a, context: {cluster: a, user: a} }]
        clusters:
        - name: a
          cluster:
            server: {{_server.Address}}
            tls-server-name: kubernetes
            certificate-authority: pki/serving-ca.crt
        users: [{name: a, user: {token: {{token}} } }]
        """);

    private sealed class NodeClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public bool SkipsLongWaits { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, SkipsLongWaits && dueTime.TotalMinutes > 1 ? default : dueTime, period);
    }
}
