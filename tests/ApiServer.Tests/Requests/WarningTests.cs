using System.Text;

namespace Keelson.ApiServer.Tests.Requests;

/// <summary>Goal: users get Kubernetes' warnings about valid objects that may not do what they expect.</summary>
public sealed class WarningTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string Jobs = "/apis/batch/v1/namespaces/default/jobs";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Any_OfADeprecatedKind_Warns() => Assert.That(
        await SendAsync(HttpMethod.Get, $"{Core}/endpoints"),
        Does.Contain("v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice"));

    [Test]
    public async Task Create_OfAPodWhoseNameIsNoHost_WarnsOnce()
    {
        const string Pod = """{"metadata":{"name":"a.b"},"spec":{"containers":[{"name":"c","image":"i"}]}}""";
        Assert.That(await SendAsync(HttpMethod.Post, $"{Core}/pods", Pod), Does.Contain(
            "metadata.name: this is used in the Pod's hostname, which can result in surprising behavior; a DNS label"));
        Assert.That(await SendAsync(HttpMethod.Put, $"{Core}/pods/a.b", Pod), Is.Empty);
    }

    [TestCase("/apis/networking.k8s.io/v1", "ingresses", "kubernetes.io/ingress.class",
        """{"defaultBackend":{"service":{"name":"web","port":{"number":80}}}}""", "please use 'spec.ingressClassName'")]
    [TestCase("/api/v1", "serviceaccounts", "kubernetes.io/enforce-mountable-secrets", "null", "deprecated in v1.32+")]
    public async Task Create_WithAnOldAnnotation_Warns(
        string group, string plural, string annotation, string spec, string warning)
    {
        string body = $$$"""{"metadata":{"name":"old","annotations":{"{{{annotation}}}":"a"}},"spec":{{{spec}}}}""";
        Assert.That(
            await SendAsync(HttpMethod.Post, $"{group}/namespaces/default/{plural}", body), Does.Contain(warning));
    }

    [Test]
    public async Task Create_OfACertificateThatIsNone_Warns()
    {
        const string Secret =
            """{"metadata":{"name":"web"},"type":"kubernetes.io/tls","data":{"tls.crt":"MQ==","tls.key":"MQ=="}}""";
        Assert.That(
            await SendAsync(HttpMethod.Post, $"{Core}/secrets", Secret),
            Does.Contain("tls: failed to find any PEM data in certificate input"));
    }

    [Test]
    public async Task Write_OfADeployment_WarnsOfPodsWheneverTheyAreNew()
    {
        const string Deployments = "/apis/apps/v1/namespaces/default/deployments";
        const string Name = "metadata.name: this is used in Pod names and hostnames";
        const string Label = "spec.template.spec.nodeSelector[beta.kubernetes.io/os]: deprecated since v1.14";
        string first = await SendAsync(HttpMethod.Post, Deployments, Deployment("{}", 1));
        Assert.That(first, Does.Contain(Name).And.Contain(Label));
        Assert.That(await SendAsync(HttpMethod.Put, $"{Deployments}/a.b", Deployment("""{"a":"b"}""", 1)), Is.Empty);
        string next = await SendAsync(HttpMethod.Put, $"{Deployments}/a.b", Deployment("{}", 2));
        Assert.That(next, Does.Contain(Label).And.Not.Contain(Name));

        static string Deployment(string labels, int replicas) => $$$"""
            {"metadata":{"name":"a.b","labels":{{{labels}}}},"spec":{"replicas":{{{replicas}}},
              "selector":{"matchLabels":{"app":"a"}},"template":{"metadata":{"labels":{"app":"a"}},
                "spec":{"nodeSelector":{"beta.kubernetes.io/os":"linux"},"containers":[{"name":"c","image":"i"}]} } } }
            """;
    }

    // The pods stay, which most users do not expect.
    [TestCase("", true)]
    [TestCase("?propagationPolicy=Background", false)]
    [TestCase("?propagationPolicy=Orphan", false)]
    public async Task Delete_OfAJob_WarnsUnlessItSaysWhatBecomesOfPods(string query, bool warns)
    {
        const string Job = """
            {"metadata":{"name":"ended"},"spec":{"template":{"spec":{
              "restartPolicy":"Never","containers":[{"name":"c","image":"i"}]}}}}
            """;
        await SendAsync(HttpMethod.Post, Jobs, Job);
        string warnings = await SendAsync(HttpMethod.Delete, $"{Jobs}/ended{query}");
        Assert.That(
            warnings.Contains("child pods are preserved by default", StringComparison.Ordinal), Is.EqualTo(warns));
        // A job whose pods are orphaned waits for the garbage collector to remove its name from them.
        await SendAsync(new HttpMethod("PATCH"), $"{Jobs}/ended", """{"metadata":{"finalizers":null}}""");
    }

    private async Task<string> SendAsync(HttpMethod method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(method, path);
        string type = method.Method == "PATCH" ? "application/merge-patch+json" : "application/json";
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, type);
        using HttpResponseMessage response = await _server.Admin.SendAsync(request);
        return response.Headers.TryGetValues("Warning", out IEnumerable<string>? all) ? string.Join('|', all) : "";
    }
}
