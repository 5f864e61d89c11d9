using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Authorization;

/// <summary>
/// Goal: a node reaches itself, its pods and what these need, and nothing else. Texts: kubernetes,
/// plugin/pkg/auth/authorizer/node and plugin/pkg/admission/noderestriction.
/// </summary>
public sealed class NodeAccessTests
{
    private const string Core = "/api/v1";
    private const string Space = $"{Core}/namespaces/default";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases";
    private const string Unrelated = "no relationship found between node 'pier' and this object";

    private const string Pod = """
        {"metadata":{"name":"sloop"},"spec":{"nodeName":"pier","serviceAccountName":"crew",
        "imagePullSecrets":[{"name":"stamp"}],
        "containers":[{"name":"main","image":"x","envFrom":[{"configMapRef":{"name":"chart"}}],
        "env":[{"name":"A","valueFrom":{"secretKeyRef":{"name":"key","key":"a"}}}]}],
        "volumes":[{"name":"hold","persistentVolumeClaim":{"claimName":"cargo"}},
        {"name":"safe","secret":{"secretName":"gold"}}]}}
        """;

    private TestApiServer _server = null!;
    private HttpClient _pier = null!;
    private HttpClient _quay = null!;
    private string _podUid = "";
    private string _nodeUid = "";

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _server = await TestApiServer.StartAsync(static options => options with { GuardsPodRanges = true });
        _pier = _server.CreateUser("system:node:pier", "system:nodes");
        _quay = _server.CreateUser("system:node:quay", "system:nodes");
        foreach (string name in (string[])["stamp", "key", "gold", "lock", "other"])
        {
            await CreateAsync($"{Space}/secrets", $$$"""{"metadata":{"name":"{{{name}}}"}}""");
        }

        await CreateAsync($"{Space}/configmaps", """{"metadata":{"name":"chart"}}""");
        await CreateAsync($"{Space}/serviceaccounts", """{"metadata":{"name":"crew"}}""");
        await CreateAsync($"{Core}/persistentvolumes", """
            {"metadata":{"name":"barrel"},"spec":{"capacity":{"storage":"1Gi"},"accessModes":["ReadWriteOnce"],
            "claimRef":{"namespace":"default","name":"cargo"},"csi":{"driver":"d","volumeHandle":"h",
            "nodeStageSecretRef":{"namespace":"default","name":"lock"}}}}
            """);
        _podUid = (string)(await CreateAsync($"{Space}/pods", Pod))["metadata"]!["uid"]!;
        await CreateAsync($"{Space}/pods", """
            {"metadata":{"name":"ketch"},"spec":{"nodeName":"quay","containers":[{"name":"main","image":"x"}]}}
            """);
        JsonNode node = await CreateAsync($"{Core}/nodes", """{"metadata":{"name":"pier"}}""");
        _nodeUid = (string)node["metadata"]!["uid"]!;
        await CreateAsync($"{Core}/nodes", """{"metadata":{"name":"quay"}}""");
    }

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [TestCase($"{Space}/secrets/stamp", "")]
    [TestCase($"{Space}/secrets/key", "")]
    [TestCase($"{Space}/secrets/gold", "")]
    [TestCase($"{Space}/secrets/lock", "")]
    [TestCase($"{Space}/configmaps/chart", "")]
    [TestCase($"{Space}/serviceaccounts/crew", "")]
    [TestCase($"{Core}/persistentvolumes/barrel", "")]
    [TestCase($"{Space}/pods/sloop", "")]
    [TestCase($"{Core}/pods?fieldSelector=spec.nodeName%3Dpier", "")]
    [TestCase($"{Core}/nodes/pier", "")]
    [TestCase($"{Core}/services", "")]
    [TestCase($"{Space}/secrets/other", Unrelated)]
    [TestCase($"{Space}/secrets/missing", Unrelated)]
    [TestCase($"{Core}/namespaces/kube-system/secrets/key", Unrelated)]
    [TestCase($"{Space}/secrets", "No Object name found")]
    [TestCase($"{Core}/secrets", "can only read namespaced object of this type")]
    [TestCase($"{Space}/pods/ketch", Unrelated)]
    [TestCase($"{Space}/pods", "can only list/watch pods with spec.nodeName field selector")]
    [TestCase(
        $"{Core}/pods?fieldSelector=spec.nodeName%3Dquay",
        "can only list/watch pods with spec.nodeName field selector")]
    [TestCase($"{Core}/nodes/quay", "node 'pier' cannot read 'quay', only its own Node object")]
    [TestCase($"{Core}/nodes", "node 'pier' cannot read all nodes, only its own Node object")]
    [TestCase("/apis/apps/v1/deployments", "at the cluster scope")]
    [TestCase($"{Leases}/quay", "can only access node lease with the same name as the requesting node")]
    public async Task Node_ReadsWhatItsPodsNeed(string path, string refusal)
    {
        (int code, JsonNode body) = await _pier.SendAsync(HttpMethod.Get, path);
        Assert.That($"{code} {(string?)body["message"]}", refusal.Length == 0
            ? Is.EqualTo("200 ") : Does.StartWith("403 ").And.EndsWith(refusal));
    }

    [Test]
    public async Task Secret_IsReadable_AsLongAsThePodIsThere()
    {
        await CreateAsync($"{Space}/secrets", """{"metadata":{"name":"brief"}}""");
        Assert.That((await _quay.SendAsync(HttpMethod.Get, $"{Space}/secrets/brief")).Code, Is.EqualTo(403));
        await CreateAsync($"{Space}/pods", """
            {"metadata":{"name":"punt"},"spec":{"containers":[{"name":"main","image":"x",
            "envFrom":[{"secretRef":{"name":"brief"}}]}]}}
            """);
        Assert.That((await _quay.SendAsync(HttpMethod.Get, $"{Space}/secrets/brief")).Code, Is.EqualTo(403));
        await CreateAsync($"{Space}/pods/punt/binding", """
            {"metadata":{"name":"punt"},"target":{"kind":"Node","name":"quay"}}
            """);
        Assert.That((await _quay.SendAsync(HttpMethod.Get, $"{Space}/secrets/brief")).Code, Is.EqualTo(200));
        await _server.SendAsync(HttpMethod.Delete, $"{Space}/pods/punt", """{"gracePeriodSeconds":0}""");
        // A deletion takes effect with the watch cache's next event.
        for (int tries = 0; (await _quay.SendAsync(HttpMethod.Get, $"{Space}/secrets/brief")).Code != 403; tries++)
        {
            Assert.That(tries, Is.LessThan(1500));
            await Task.Delay(20);
        }
    }

    [Test]
    public async Task Claim_NamedInTheStatusOfABoundPod_IsReadable()
    {
        const string Claim = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims/yawl-gpu";
        await CreateAsync($"{Space}/pods", """
            {"metadata":{"name":"yawl"},"spec":{"nodeName":"quay","containers":[{"name":"main","image":"x"}],
            "resourceClaims":[{"name":"gpu","resourceClaimTemplateName":"gpu"}]}}
            """);
        Assert.That((await _quay.SendAsync(HttpMethod.Get, Claim)).Code, Is.EqualTo(403));
        (_, JsonNode pod) = await _server.SendAsync(HttpMethod.Get, $"{Space}/pods/yawl");
        pod["status"]!["resourceClaimStatuses"] = JsonNode.Parse("""[{"name":"gpu","resourceClaimName":"yawl-gpu"}]""");
        (int code, _) = await _server.SendAsync(HttpMethod.Put, $"{Space}/pods/yawl/status", pod.ToJsonString());
        Assert.That(code, Is.EqualTo(200));
        // Only a node that may read the claim learns that it is missing.
        Assert.That((await _quay.SendAsync(HttpMethod.Get, Claim)).Code, Is.EqualTo(404));
    }

    [TestCase("POST", $"{Space}/pods", Pod,
        "pod does not have \"kubernetes.io/config.mirror\" annotation, node \"pier\" can only create mirror pods")]
    [TestCase("DELETE", $"{Space}/pods/ketch", "{}",
        "node \"pier\" can only delete pods with spec.nodeName set to itself")]
    [TestCase("POST", $"{Space}/pods/ketch/eviction", """{"metadata":{"name":"ketch"}}""",
        "node pier can only evict pods with spec.nodeName set to itself")]
    [TestCase("PATCH", $"{Space}/pods/ketch/status", """{"status":{"phase":"Failed"}}""",
        "node \"pier\" can only update pod status for pods with spec.nodeName set to itself")]
    [TestCase("PATCH", $"{Space}/pods/ketch/status", """{"spec":{"nodeName":"pier"}}""",
        "node \"pier\" can only update pod status for pods with spec.nodeName set to itself")]
    [TestCase("PATCH", $"{Space}/pods/ketch/status", """[{"op":"test","path":"/spec/containers/0/image","value":""}]""",
        "node \"pier\" can only update pod status for pods with spec.nodeName set to itself")]
    [TestCase("PATCH", $"{Space}/pods/sloop/status", """{"metadata":{"labels":{"a":"b"}}}""",
        "node \"pier\" cannot update labels through pod status")]
    [TestCase("PATCH", $"{Core}/nodes/quay", """{"metadata":{"labels":{"a":"b"}}}""",
        "node \"pier\" is not allowed to modify node \"quay\"")]
    [TestCase("PATCH", $"{Core}/nodes/pier", """{"spec":{"taints":[{"key":"a","effect":"NoSchedule"}]}}""",
        "node \"pier\" is not allowed to modify taints")]
    [TestCase("PATCH", $"{Core}/nodes/pier", """{"spec":{"podCIDR":"198.51.100.0/24"}}""",
        "node \"pier\" is not allowed to choose its podCIDR")]
    [TestCase("PATCH", $"{Core}/nodes/pier",
        """{"metadata":{"labels":{"node-restriction.kubernetes.io/x":"1","node-role.kubernetes.io/y":"","z":"1"}}}""",
        "is not allowed to modify labels: node-restriction.kubernetes.io/x, node-role.kubernetes.io/y")]
    [TestCase("POST", Leases, """{"metadata":{"name":"quay"}}""",
        "can only access node lease with the same name as the requesting node")]
    [TestCase("POST", $"{Space}/serviceaccounts/crew/token", "{}", "node requested token not bound to a pod")]
    public async Task Node_WritesNothingOfOthers(string method, string path, string body, string refusal)
    {
        (int code, JsonNode response) = await SendAsync(method, path, body);
        Assert.That($"{code} {response["message"]}", Does.StartWith("403 ").And.EndsWith($"is forbidden: {refusal}"));
    }

    [Test]
    public async Task Node_WritesWhatIsItsOwn()
    {
        string pod = $$"""{"apiVersion":"v1","kind":"Pod","name":"sloop","uid":"{{_podUid}}"}""";
        (string Method, string Path, string Body)[] requests =
        [
            ("PATCH", $"{Core}/nodes/pier/status", """{"status":{"phase":"x"}}"""),
            ("PATCH", $"{Space}/pods/sloop/status", """{"status":{"phase":"Running"}}"""),
            ("POST", Leases, """{"metadata":{"name":"pier"}}"""),
            ("POST", $"{Space}/pods", Mirror("", _nodeUid)),
            ("DELETE", $"{Space}/pods/lamp-pier", "{}"),
            ("POST", $"{Space}/serviceaccounts/crew/token", $"{{\"spec\":{{\"boundObjectRef\":{pod}}}}}"),
        ];
        foreach ((string method, string path, string body) in requests)
        {
            (int code, JsonNode response) = await SendAsync(method, path, body);
            Assert.That(code, Is.EqualTo(method == "POST" ? 201 : 200), response.ToJsonString());
        }
    }

    /// <summary>That is how a kubelet's credential provider gets tokens for a registry.</summary>
    [Test]
    public async Task Node_GetsTokensForAnotherAudience_OnlyIfARoleAllowsIt()
    {
        const string Rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
        async Task<int> AskAsync(string audience, string uid) => (await SendAsync(
            "POST",
            $"{Space}/serviceaccounts/crew/token",
            $$"""
            {"spec":{"audiences":["{{audience}}"],
            "boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"sloop","uid":"{{uid}}"} } }
            """)).Code;

        int before = await AskAsync("registry", _podUid);
        await CreateAsync($"{Rbac}/roles", """
            {"metadata":{"name":"pull"},"rules":[{"apiGroups":[""],"resources":["registry"],"resourceNames":["crew"],
            "verbs":["request-serviceaccounts-token-audience"]}]}
            """);
        await CreateAsync($"{Rbac}/rolebindings", """
            {"metadata":{"name":"pull"},"roleRef":{"kind":"Role","name":"pull"},
            "subjects":[{"kind":"Group","name":"system:nodes"}]}
            """);
        int[] after =
            [await AskAsync("registry", _podUid), await AskAsync("vault", _podUid), await AskAsync("registry", "old")];
        Assert.That(before, Is.EqualTo(403));
        Assert.That(after, Is.EqualTo([201, 403, 403]));
    }

    [TestCase("\"serviceAccountName\":\"crew\",", "a mirror pod may not reference service accounts")]
    [TestCase("\"volumes\":[{\"name\":\"a\",\"configMap\":{\"name\":\"chart\"}}],",
        "node \"pier\" can not create pods that reference configmaps")]
    [TestCase("\"volumes\":[{\"name\":\"a\",\"csi\":{\"driver\":\"d\"}}],", "csidrivers (via CSI volumes)")]
    [TestCase("\"volumes\":[{\"name\":\"a\",\"glusterfs\":{\"endpoints\":\"e\",\"path\":\"p\"}}],",
        "endpoints (via glusterFS volumes)")]
    [TestCase("\"volumes\":[{\"name\":\"a\",\"projected\":{\"sources\":[{}]}}],", "source for projected volume \"a\"")]
    [TestCase("\"volumes\":[{\"name\":\"a\",\"projected\":{\"sources\":[{\"serviceAccountToken\":{}}]}}],",
        "a mirror pod may not use ServiceAccountToken volume projections")]
    public async Task MirrorPod_GivesNoRights(string more, string refusal)
    {
        (int code, JsonNode response) = await SendAsync("POST", $"{Space}/pods", Mirror(more, _nodeUid));
        Assert.That($"{code} {response["message"]}", Does.StartWith("403 ").And.EndsWith(refusal));
    }

    [Test]
    public async Task MirrorPod_BelongsToTheNode_NotToItsPredecessor()
    {
        (int code, JsonNode response) = await SendAsync("POST", $"{Space}/pods", Mirror("", "old"));
        Assert.That((code, (string)response["message"]!), Is.EqualTo((403,
            $"pods \"lamp-pier\" is forbidden: node pier UID mismatch: expected old got {_nodeUid}")));
    }

    [TestCase("kubelet-serving", "quay", 403)]
    [TestCase("kube-apiserver-client-kubelet", "quay", 403)]
    [TestCase("kube-apiserver-client-kubelet", "pier", 201)]
    [TestCase("kube-apiserver-client", "quay", 201)]
    public async Task KubeletCertificate_IsRequestedOnlyInTheOwnName(string signer, string node, int expected)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string pem = new CertificateRequest($"O=system:nodes,CN=system:node:{node}", key, HashAlgorithmName.SHA256)
            .CreateSigningRequestPem();
        (int code, _) = await SendAsync("POST", "/apis/certificates.k8s.io/v1/certificatesigningrequests", $$"""
            {"metadata":{"generateName":"a"},"spec":{"signerName":"kubernetes.io/{{signer}}","usages":["client auth"],
            "request":"{{Convert.ToBase64String(Encoding.ASCII.GetBytes(pem))}}"} }
            """);
        Assert.That(code, Is.EqualTo(expected));
    }

    private static string Mirror(string more, string owner) => $$$"""
        {"metadata":{"name":"lamp-pier","annotations":{"kubernetes.io/config.mirror":"h"},"ownerReferences":[
        {"apiVersion":"v1","kind":"Node","name":"pier","uid":"{{{owner}}}","controller":true}]},
        "spec":{"nodeName":"pier",{{{more}}}"containers":[{"name":"main","image":"x"}]}}
        """;

    private async Task<(int Code, JsonNode Body)> SendAsync(string method, string path, string body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path)
        {
            Content = new StringContent(body, null, method != "PATCH" ? "application/json"
                : $"application/{(body[0] == '[' ? "json" : "merge")}-patch+json"),
        };
        using HttpResponseMessage response = await _pier.SendAsync(request);
        return ((int)response.StatusCode, await TestApiServer.ReadAsync(response));
    }

    private async Task<JsonNode> CreateAsync(string path, string body)
    {
        (int code, JsonNode response) = await _server.SendAsync(HttpMethod.Post, path, body);
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        return response;
    }
}
