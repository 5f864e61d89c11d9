using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: new pods get what Kubernetes' admission gives them, and are refused in its words.</summary>
public sealed class PodAdmissionTests
{
    private const string Pods = "/api/v1/namespaces/default/pods";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync();
        await CreateAsync("/api/v1/namespaces/default/serviceaccounts", """
            {"metadata":{"name":"quiet"},"automountServiceAccountToken":false,"imagePullSecrets":[{"name":"reg"}]}
            """);
        await CreateAsync("/api/v1/namespaces/default/serviceaccounts", """
            {
              "metadata":{"name":"strict","annotations":{"kubernetes.io/enforce-mountable-secrets":"true"}},
              "secrets":[{"name":"ok"}]
            }
            """);
        await CreateAsync("/apis/scheduling.k8s.io/v1/priorityclasses", """
            {"metadata":{"name":"high"},"value":1000,"preemptionPolicy":"Never"}
            """);
        await CreateAsync("/apis/node.k8s.io/v1/runtimeclasses", """
            {
              "metadata":{"name":"vm"},"handler":"vm","overhead":{"podFixed":{"cpu":"10m"}},
              "scheduling":{"nodeSelector":{"vm":"yes"},"tolerations":[{"key":"vm","operator":"Exists"}]}
            }
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task PlainPod_GetsAccountTokenPriorityAndTolerations()
    {
        JsonNode spec = await CreatePodAsync("plain", "");
        string volume = (string)spec["volumes"]![0]!["name"]!;
        JsonNode mount = spec["containers"]![0]!["volumeMounts"]![0]!;
        Assert.Multiple(() =>
        {
            Assert.That((string?)spec["serviceAccountName"], Is.EqualTo("default"));
            Assert.That(volume, Does.Match("^kube-api-access-[a-z0-9]{5}$"));
            Assert.That((string?)mount["name"], Is.EqualTo(volume));
            Assert.That((string?)mount["mountPath"], Is.EqualTo("/var/run/secrets/kubernetes.io/serviceaccount"));
            Assert.That((int?)spec["priority"], Is.Zero);
            Assert.That(
                spec["tolerations"]!.AsArray().Select(item => $"{item!["key"]} {item["tolerationSeconds"]}"),
                Is.EqualTo(new[] { "node.kubernetes.io/not-ready 300", "node.kubernetes.io/unreachable 300" }));
        });
    }

    [Test]
    public async Task SystemPriorityClass_CannotBeDeleted() => Assert.That(
        (await _server.SendAsync(HttpMethod.Delete, "/apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical"))
        .Code,
        Is.EqualTo(403));

    [Test]
    public async Task Account_DecidesAboutTokenAndPullSecrets()
    {
        JsonNode spec = await CreatePodAsync("quiet", "\"serviceAccountName\":\"quiet\",");
        Assert.That(spec["volumes"], Is.Null);
        Assert.That((string?)spec["imagePullSecrets"]![0]!["name"], Is.EqualTo("reg"));
    }

    [Test]
    public async Task Classes_GivePriorityOverheadAndNodes()
    {
        JsonNode spec = await CreatePodAsync(
            "classes", "\"priorityClassName\":\"high\",\"runtimeClassName\":\"vm\",");
        Assert.Multiple(() =>
        {
            Assert.That((int?)spec["priority"], Is.EqualTo(1000));
            Assert.That((string?)spec["preemptionPolicy"], Is.EqualTo("Never"));
            Assert.That((string?)spec["overhead"]!["cpu"], Is.EqualTo("10m"));
            Assert.That((string?)spec["nodeSelector"]!["vm"], Is.EqualTo("yes"));
            Assert.That((string?)spec["tolerations"]![2]!["key"], Is.EqualTo("vm"));
        });
    }

    [Test]
    public async Task WiderToleration_OfPodOrRuntimeClass_ReplacesTheNarrowerOne()
    {
        await CreateAsync("/apis/node.k8s.io/v1/runtimeclasses", """
            {"metadata":{"name":"edge"},"handler":"edge","scheduling":{"tolerations":[
             {"key":"node.kubernetes.io/unreachable","operator":"Exists","effect":"NoExecute"},
             {"key":"a","operator":"Equal","value":"b"},{"key":"c","operator":"Exists"}]}}
            """);
        JsonNode spec = await CreatePodAsync("edge", """
            "runtimeClassName":"edge","tolerations":[{"key":"a","operator":"Exists"},{"key":"c","operator":"Exists"}],
            """);
        Assert.That(
            spec["tolerations"]!.AsArray().Select(static item => $"{item!["key"]} {item["tolerationSeconds"]}"),
            Is.EqualTo(["a ", "c ", "node.kubernetes.io/not-ready 300", "node.kubernetes.io/unreachable "]));
    }

    [TestCase(
        "\"serviceAccountName\":\"none\",",
        "error looking up service account default/none: serviceaccount \"none\" not found")]
    [TestCase(
        "\"serviceAccountName\":\"strict\",\"volumes\":[{\"name\":\"v\",\"secret\":{\"secretName\":\"no\"}}],",
        "volume with secret.secretName=\"no\" is not allowed because service account strict does not reference that "
        + "secret")]
    [TestCase("\"priorityClassName\":\"none\",", "no PriorityClass with name none was found")]
    [TestCase(
        "\"priorityClassName\":\"high\",\"priority\":5,",
        "the integer value of priority (5) must not be provided in pod spec; priority admission controller computed "
        + "1000 from the given PriorityClass name")]
    [TestCase(
        "\"runtimeClassName\":\"vm\",\"nodeSelector\":{\"vm\":\"no\"},",
        "conflict: runtimeClass.scheduling.nodeSelector[vm] = yes; pod.spec.nodeSelector[vm] = no")]
    [TestCase("\"runtimeClassName\":\"none\",", "pod rejected: RuntimeClass \"none\" not found")]
    public async Task WrongPod_IsRefused(string fields, string why)
    {
        (int code, JsonNode body) = await _server.SendAsync(HttpMethod.Post, Pods, PodOf("refused", fields));
        Assert.That((code, (string?)body["message"]), Is.EqualTo((403, $"pods \"refused\" is forbidden: {why}")));
    }

    [TestCase("true")]
    [TestCase("True")]
    public async Task UnlistedSecret_IsRefused_InEnvFromAndEphemeralContainers(string setting)
    {
        string name = $"only-{(int)setting[0]}";
        await CreateAsync("/api/v1/namespaces/default/serviceaccounts", $$"""
            {"metadata":{"name":"{{name}}","annotations":{"kubernetes.io/enforce-mountable-secrets":"{{setting}}"} },
             "secrets":[{"name":"ok"}]}
            """);
        static string Uses(string secret) =>
            $$"""[{"name":"c-{{secret}}","image":"i","envFrom":[{"secretRef":{"name":"{{secret}}"} }]}]""";
        string account = $"\"serviceAccountName\":\"{name}\",";
        (_, JsonNode created) =
            await _server.SendAsync(HttpMethod.Post, Pods, PodOf(name, $"{account}\"initContainers\":{Uses("no")},"));
        Assert.That((string?)created["message"], Does.Contain("init container c-no with envFrom referencing"));

        await CreatePodAsync(name, account);
        Task<(int, JsonNode)> DebugAsync(string secret) => _server.SendAsync(
            HttpMethod.Put,
            $"{Pods}/{name}/ephemeralcontainers",
            PodOf(name, $"\"ephemeralContainers\":{Uses(secret)},"));
        (_, JsonNode debugged) = await DebugAsync("no");
        (int code, _) = await DebugAsync("ok");
        Assert.That((string?)debugged["message"], Does.Contain("ephemeral container c-no with envFrom referencing"));
        Assert.That(code, Is.EqualTo(200));
    }

    [Test]
    public async Task MirrorPod_WithAPullSecret_IsRefused()
    {
        (_, JsonNode body) = await _server.SendAsync(HttpMethod.Post, Pods, """
            {"metadata":{"name":"m","annotations":{"kubernetes.io/config.mirror":"a"}},
             "spec":{"imagePullSecrets":[{"name":"s"}],"nodeName":"n","containers":[{"name":"c","image":"i"}]}}
            """);
        Assert.That(
            (string?)body["message"], Is.EqualTo("pods \"m\" is forbidden: a mirror pod may not reference secrets"));
    }

    /// <summary>What admission remembers of an account must not outlive a change of it.</summary>
    [Test]
    public async Task ChangedAccount_CountsForTheNextPod()
    {
        const string Accounts = "/api/v1/namespaces/default/serviceaccounts";
        await CreateAsync(Accounts, """{"metadata":{"name":"changing"}}""");
        JsonNode before = await CreatePodAsync("changing-1", "\"serviceAccountName\":\"changing\",");
        await _server.SendAsync(HttpMethod.Put, $"{Accounts}/changing", """
            {"metadata":{"name":"changing"},"automountServiceAccountToken":false}
            """);
        JsonNode after = await CreatePodAsync("changing-2", "\"serviceAccountName\":\"changing\",");
        await _server.SendAsync(HttpMethod.Delete, $"{Accounts}/changing");
        (int code, _) = await _server.SendAsync(
            HttpMethod.Post, Pods, PodOf("changing-3", "\"serviceAccountName\":\"changing\","));
        Assert.That((before["volumes"] is null, after["volumes"] is null, code), Is.EqualTo((false, true, 403)));
    }

    /// <summary>A refused pod is no reason to refuse the next one: what was missing may be there by now.</summary>
    [TestCase("/api/v1/namespaces/default/serviceaccounts", "serviceAccountName", "")]
    [TestCase("/apis/scheduling.k8s.io/v1/priorityclasses", "priorityClassName", ",\"value\":1")]
    [TestCase("/apis/node.k8s.io/v1/runtimeclasses", "runtimeClassName", ",\"handler\":\"vm\"")]
    public async Task MissingObject_CountsOnceItIsThere(string kind, string field, string rest)
    {
        string name = $"late-{field.ToLowerInvariant()}";
        string pod = PodOf(name, $"\"{field}\":\"{name}\",");
        (int refused, _) = await _server.SendAsync(HttpMethod.Post, Pods, pod);
        await CreateAsync(kind, $$"""{"metadata":{"name":"{{name}}"}{{rest}} }""");
        (int taken, JsonNode response) = await _server.SendAsync(HttpMethod.Post, Pods, pod);
        Assert.That((refused, taken), Is.EqualTo((403, 201)), response.ToJsonString());
    }

    [Test]
    public async Task SecondDefaultPriority_IsRefused()
    {
        const string Classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
        await CreateAsync(Classes, """{"metadata":{"name":"usual"},"value":7,"globalDefault":true}""");
        JsonNode spec = await CreatePodAsync("usual", "");
        (int code, JsonNode body) = await _server.SendAsync(
            HttpMethod.Post, Classes, """{"metadata":{"name":"other"},"value":8,"globalDefault":true}""");
        await _server.SendAsync(HttpMethod.Delete, $"{Classes}/usual");
        Assert.That((int?)spec["priority"], Is.EqualTo(7));
        Assert.That((code, (string?)body["message"]), Is.EqualTo((
            403,
            "priorityclasses.scheduling.k8s.io \"other\" is forbidden: PriorityClass usual is already marked as "
            + "default. Only one default can exist")));
    }

    private static string PodOf(string name, string fields) => $$"""
        {"metadata":{"name":"{{name}}"},"spec":{ {{fields}} "containers":[{"name":"main","image":"sloop"}]} }
        """;

    private async Task<JsonNode> CreatePodAsync(string name, string fields) =>
        (await CreateAsync(Pods, PodOf(name, fields)))["spec"]!;

    private async Task<JsonNode> CreateAsync(string path, string body)
    {
        (int code, JsonNode response) = await _server.SendAsync(HttpMethod.Post, path, body);
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        return response;
    }
}
