using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Keelson.Client;
using Keelson.Client.Machines;
using Keelson.Objects.AuthenticationV1;
using Keelson.Objects.CertificatesV1;
using Keelson.Objects.CoordinationV1;
using Keelson.Objects.RbacV1;

namespace Keelson.NodeAgent.Tests.Credentials;

/// <summary>
/// Goal: a name belongs to one machine, and nothing that a removed machine has kept still works. Method: clients with
/// real certificates call a real API server, and the test signs in the controllers' place.
/// </summary>
internal sealed class RevocationTests
{
    private const string Removed = "401 removed", Refused = "401";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30), Life = TimeSpan.FromDays(365);

    private TestServer _server = null!;
    private ApiClient _admin = null!;
    private ApiClient _token = null!;

    private MachineRegister Register => new(_admin);

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestServer.StartAsync();
        _admin = _server.Connect();
        _token = _server.Connect("system:bootstrap:abcdef", "system:bootstrappers");
        await _admin.CreateAsync(new ClusterRoleBinding
        {
            Metadata = { Name = "joining" },
            RoleRef = { Kind = "ClusterRole", Name = "system:node-bootstrapper" },
            Subjects = [new() { Kind = "Group", Name = "system:bootstrappers" }],
        });
        await _admin.CreateAsync(new ServiceAccount { Metadata = { Namespace = "default", Name = "default" } });
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Removal_RefusesEveryCertificateOfTheName_AndOfNoOther()
    {
        ApiClient unrecorded = Unrecorded("a1"), joined = await IssueAsync(_token, "a1");
        ApiClient renewed = await IssueAsync(joined, "a1"), neighbour = await IssueAsync(_token, "a2");
        Assert.That(await TryAllAsync(unrecorded, joined, renewed), Has.All.EqualTo("ok"));

        await RemoveAsync("a1");

        Assert.That(await TryAllAsync(unrecorded, joined, renewed), Has.All.EqualTo(Removed));
        Assert.That(await TryAsync(neighbour), Is.EqualTo("ok"));
    }

    [Test]
    public async Task Removal_EndsOpenWatches_OfTheNodeAndOfItsPodsTokens()
    {
        ApiClient node = await IssueAsync(_token, "b1");
        await node.CreateAsync(NodeOf("b1"));
        ApiClient pod = await ConnectAsPodAsync("b1", node);
        Task[] watches = [await OpenWatchAsync(node, "b1"), await OpenWatchAsync(pod, "b1")];

        await RemoveAsync("b1");

        await Task.WhenAll(watches).WaitAsync(Patience);
        Assert.That(await TryAllAsync(node, pod), Is.EqualTo([Removed, Refused]));
    }

    [Test]
    public async Task RemovedName_IsTakenByANewMachine_WhileTheFormerStaysOut()
    {
        ApiClient stolen = await IssueAsync(_token, "c1");
        await RemoveAsync("c1");

        ApiClient next = await IssueAsync(_token, "c1");
        ApiClient renewed = await IssueAsync(next, "c1");

        Assert.That(await TryAllAsync(stolen, next, renewed), Is.EqualTo([Removed, "ok", "ok"]));
    }

    [Test]
    public async Task Request_ThatWaitedSinceBeforeTheRemoval_GetsNoCertificate()
    {
        ApiClient node = await IssueAsync(_token, "d1");
        using var key = ECDsa.Create();
        CertificateSigningRequest waiting = await AskAsync(node, "d1", key);
        await RemoveAsync("d1");

        await Assert.ThatAsync(
            () => SignAsync(waiting, key, age: TimeSpan.Zero),
            Throws.TypeOf<ApiException>().With.Message.Contains("has been revoked"));
        Assert.That((await Register.FindAsync("d1", default))!.IsRemoved);
    }

    [Test]
    public async Task Token_TakesTheNameOfASilentNode_ButNotOfOneThatMayRunOrOfAMaster()
    {
        ApiClient former = Unrecorded("e1");
        Node node = await former.CreateAsync(NodeOf("e1"));
        Lease lease = await former.CreateAsync(new Lease
        {
            Metadata = { Namespace = "kube-node-lease", Name = "e1" },
            Spec = { RenewTime = DateTimeOffset.UtcNow, LeaseDurationSeconds = 3600 },
        });
        node = NodeOf("e2");
        node.Metadata.Labels = new() { [WellKnown.MasterLabel] = "" };
        await _admin.CreateAsync(node);
        node = NodeOf("e3");
        node.Metadata.Annotations = new() { [WellKnown.AutonomousAnnotation] = "true" };
        await _admin.CreateAsync(node);

        await Assert.ThatAsync(() => IssueAsync(_token, "e3"), Throws.Exception.With.Message.Contains("autonomous"));
        await Assert.ThatAsync(
            () => IssueAsync(_token, "e1"), Throws.Exception.With.Message.Contains("the node e1 is running"));
        await Assert.ThatAsync(() => IssueAsync(_token, "e2"), Throws.Exception.With.Message.Contains("of a master"));

        lease.Spec.RenewTime = DateTimeOffset.UtcNow.AddHours(-2);
        await former.UpdateAsync(lease);
        ApiClient successor = await IssueAsync(_token, "e1");
        await Register.FindAsync("e1", default);
        Assert.That(await TryAllAsync(former, successor), Is.EqualTo([Removed, "ok"]));
    }

    [Test]
    public async Task Certificate_ThatIsNewerThanTheRecord_IsRefusedWithoutProofOfRemoval()
    {
        await RemoveAsync("f1");
        Assert.That(await TryAsync(Unrecorded("f1")), Is.EqualTo(Refused), "it may have joined again");

        await IssueAsync(_token, "f1", age: TimeSpan.FromDays(1));
        await Register.FindAsync("f1", default);

        Assert.That(await TryAsync(Unrecorded("f1")), Is.EqualTo(Refused));
    }

    [Test]
    public async Task Master_TakesItsRemovedNameBack_WithoutAdmittingFormerCertificates()
    {
        ApiClient former = Unrecorded("g1", TimeSpan.FromHours(1));
        await RemoveAsync("g1");

        ApiClient master = _server.Connect("system:node:g1", "system:nodes");
        // As an agent does, which reports its status afterwards.
        await master.CreateAsync(new Node { Metadata = { Name = "g1" } });

        Assert.That(await TryAllAsync(former, await ConnectAsPodAsync("g1", master)), Is.EqualTo([Removed, "ok"]));
    }

    [Test]
    public async Task DeletedNode_IsRecordedWithItsRanges_ForItselfAndTheController()
    {
        ApiClient node = await IssueAsync(_token, "h1");
        Node deleted = NodeOf("h1");
        (deleted.Spec.PodCIDR, deleted.Spec.PodCIDRs) = ("10.244.7.0/24", ["10.244.7.0/24"]);
        deleted = await _admin.CreateAsync(deleted);

        await _admin.DeleteAsync(deleted);

        var own = new MachineRegister(node);
        var controller = new MachineRegister(_server.Connect("system:serviceaccount:kube-system:node-controller", "x"));
        Assert.That((await own.FindAsync("h1", default))!.DeletedNode, Is.EqualTo(deleted.Metadata.Uid));
        KnownMachine listed = (await controller.ListAsync(default)).Single(static each => each.Name == "h1");
        Assert.That((listed.HoldsRanges, listed.PodRanges.Single()), Is.EqualTo((true, "10.244.7.0/24")));
        Func<Task>[] forbidden =
        [
            () => own.FindAsync("h2", default), () => own.ListAsync(default), () => own.RemoveAsync("h1", default),
            () => controller.RemoveAsync("h1", default),
        ];
        foreach (Func<Task> call in forbidden)
        {
            await Assert.ThatAsync(() => call(), Throws.TypeOf<ApiException>().With.Property("Code").EqualTo(403));
        }
    }

    [Test]
    public async Task ExpiredCertificate_OfAnAutonomousNode_GetsANewOne_AndNothingElse()
    {
        TimeSpan longAgo = Life + TimeSpan.FromSeconds(10);
        ApiClient superseded = Unrecorded("i1", longAgo), expired = await IssueAsync(_token, "i1", longAgo);
        ApiClient ordinary = await IssueAsync(_token, "i2", longAgo);
        Node node = NodeOf("i1");
        node.Metadata.Annotations = new() { [WellKnown.AutonomousAnnotation] = "true" };
        await _admin.CreateAsync(node);
        await _admin.CreateAsync(NodeOf("i2"));

        Assert.That(await TryAsync(expired), Is.EqualTo(Refused));
        Assert.That(await OutcomeOfAsync(IssueAsync(ordinary, "i2")), Is.EqualTo(Refused));
        Assert.That(await OutcomeOfAsync(IssueAsync(superseded, "i1")), Is.EqualTo(Refused));
        Assert.That(await TryAsync(await IssueAsync(expired, "i1")), Is.EqualTo("ok"));

        await RemoveAsync("i1");
        Assert.That(await OutcomeOfAsync(IssueAsync(expired, "i1")), Is.EqualTo(Removed));
    }

    private static Node NodeOf(string name) => new()
    {
        Metadata = { Name = name },
        Status = { NodeInfo = { BootID = "boot" }, Conditions = [new() { Type = "Ready", Status = "True" }] },
    };

    private static CertificateRequest RequestOf(string node, ECDsa key) =>
        new($"O=system:nodes, CN=system:node:{node}", key, HashAlgorithmName.SHA256);

    private static Task<string> TryAsync(ApiClient client) =>
        OutcomeOfAsync(client.CreateAsync(new SelfSubjectReview()));

    private static Task<string[]> TryAllAsync(params ApiClient[] clients) => Task.WhenAll(clients.Select(TryAsync));

    private static async Task<string> OutcomeOfAsync(Task call)
    {
        try
        {
            await call;
            return "ok";
        }
        catch (ApiException refusal)
        {
            return $"{refusal.Code}{(MachineRegister.ProvesRemoval(refusal) ? " removed" : "")}";
        }
    }

    /// <returns>A task that completes when the server ends the watch.</returns>
    private static async Task<Task> OpenWatchAsync(ApiClient client, string node)
    {
        IAsyncEnumerator<WatchEvent<Node>> events =
            client.WatchAsync<Node>("", new() { FieldSelector = $"metadata.name={node}" }).GetAsyncEnumerator();
        Assert.That(await events.MoveNextAsync());
        Task<bool> next = events.MoveNextAsync().AsTask();
        Assert.That(next.IsCompleted, Is.False);
        return Task.WhenAny(next);
    }

    private static Task<CertificateSigningRequest> AskAsync(ApiClient requester, string node, ECDsa key) =>
        requester.CreateAsync(new CertificateSigningRequest
        {
            Metadata = { GenerateName = "node-" },
            Spec =
            {
                Request = Encoding.ASCII.GetBytes(RequestOf(node, key).CreateSigningRequestPem()),
                SignerName = "kubernetes.io/kube-apiserver-client-kubelet",
                Usages = ["digital signature", "client auth"],
            },
        });

    /// <summary>Returns when the server enforces the removal.</summary>
    private async Task RemoveAsync(string node)
    {
        await Register.RemoveAsync(node, default);
        await Register.FindAsync(node, default);
    }

    /// <summary>A node whose certificate is from a release that recorded none.</summary>
    private ApiClient Unrecorded(string node, TimeSpan age = default)
    {
        using var key = ECDsa.Create();
        X509Certificate2 signed = Sign(RequestOf(node, key), age + TimeSpan.FromSeconds(5));
        return _server.ConnectWith(token: null, signed.CopyWithPrivateKey(key));
    }

    private async Task<ApiClient> IssueAsync(ApiClient requester, string node, TimeSpan age = default)
    {
        using var key = ECDsa.Create();
        return await SignAsync(await AskAsync(requester, node, key), key, age);
    }

    private async Task<ApiClient> SignAsync(CertificateSigningRequest request, ECDsa key, TimeSpan age)
    {
        X509Certificate2 signed = Sign(
            CertificateRequest.LoadSigningRequestPem(
                Encoding.ASCII.GetString(request.Spec.Request!), HashAlgorithmName.SHA256),
            age);
        request.Status.Certificate = Encoding.ASCII.GetBytes(signed.ExportCertificatePem());
        await _admin.UpdateStatusAsync(request);
        return _server.ConnectWith(token: null, signed.CopyWithPrivateKey(key));
    }

    private X509Certificate2 Sign(CertificateRequest request, TimeSpan age)
    {
        X509Certificate2 authority = _server.Certificates.Clients.Certificate;
        using ECDsa signer = authority.GetECDsaPrivateKey()!;
        DateTimeOffset start = DateTimeOffset.UtcNow - age - TimeSpan.FromSeconds(1);
        return request.Create(
            authority.SubjectName, X509SignatureGenerator.CreateForECDsa(signer), start, start + Life, [1]);
    }

    /// <summary>A pod on the node, which may read all nodes.</summary>
    private async Task<ApiClient> ConnectAsPodAsync(string name, ApiClient node)
    {
        Pod pod = await _admin.CreateAsync(new Pod
        {
            Metadata = { Namespace = "default", Name = name },
            Spec = { NodeName = name, Containers = [new() { Name = "web", Image = "nginx" }] },
        });
        await _admin.CreateAsync(new ClusterRoleBinding
        {
            Metadata = { Name = name },
            RoleRef = { Kind = "ClusterRole", Name = "system:kubelet-api-admin" },
            Subjects = [new() { Kind = "ServiceAccount", Namespace = "default", Name = "default" }],
        });
        var bound = new BoundObjectReference { Kind = "Pod", ApiVersion = "v1", Name = name, Uid = pod.Metadata.Uid };
        var request = new ApiRequest(ApiVerb.Create, ServiceAccount.Definition)
        {
            Namespace = "default",
            Name = "default",
            Subresource = "token",
            Body = new TokenRequest { Spec = { BoundObjectRef = bound } },
            Answer = TokenRequest.Definition,
        };
        var issued = (TokenRequest)await node.Connection.SendAsync(request, default);
        return _server.ConnectWith(issued.Status.Token, certificate: null);
    }
}
