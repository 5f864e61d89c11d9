using System.Text;
using Keelson.ApiServer.Tests.Extensions;
using Keelson.Etcd;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: a cluster from Keelson 0.3 only warns of what later versions of Kubernetes refuse.</summary>
public sealed class RaisedClusterTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Namespace = """{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"default"}}""";

    private static readonly (string Path, string Body, string Warning)[] Steps =
    [
        ("", "{'apiVersion':'v1','kind':'Pod','metadata':{'name':'p'},'spec':{'nodeName':'gone',"
            + "'containers':[{'name':'c','image':'i','resources':{'requests':{'cpu':'1'}}}],'initContainers':["
            + "{'name':'i','image':'i','resizePolicy':[{'resourceName':'cpu','restartPolicy':'RestartContainer'}]}]}}",
            "non-sidecar"),
        ("/p/status", "{'status':{'nominatedNodeName':'n'}}", "already bound"),
        ("/p/resize", "{'spec':{'containers':[{'name':'c','resources':{'requests':{'cpu':'2'}}}]}}", "not found"),
    ];

    private DirectoryInfo _folder = null!;

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-raised-");

    [TearDown]
    public void DeleteFolder() => _folder.Delete(recursive: true);

    [Test]
    public async Task NewerRulesForPods_AreWarnings()
    {
        await using StoreNode store = await TestApiServer.StartStoreAsync(_folder.FullName);
        // Such a cluster had objects before it had a version.
        await PutAsync(store, "/registry/namespaces/default", Namespace);
        await PutAsync(store, "/registry/clusterversion", "1.36");
        await using TestApiServer api = await TestApiServer.StartAsync(static options => options, store.KeyValues);
        foreach ((string path, string body, string warning) in Steps)
        {
            using var request = new HttpRequestMessage(
                path.Length == 0 ? HttpMethod.Post : HttpMethod.Patch, $"/api/v1/namespaces/default/pods{path}");
            string type = path.Length == 0 ? "application/json" : "application/strategic-merge-patch+json";
            request.Content = new StringContent(body.Replace('\'', '"'), Encoding.UTF8, type);
            using HttpResponseMessage response = await api.Admin.SendAsync(request);
            Assert.That(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
            Assert.That(response.Headers.Warning.Single().Text, Does.Contain(warning));
        }
    }

    [Test]
    public async Task Validation_ChosenAtOneServer_HoldsForAllAndAfterRestarts()
    {
        await using StoreNode store = await TestApiServer.StartStoreAsync(_folder.FullName);
        await PutAsync(store, "/registry/namespaces/default", Namespace);
        Task<TestApiServer> StartAsync(bool? isStrict) =>
            TestApiServer.StartAsync(options => options with { ValidatesStrictly = isStrict }, store.KeyValues);
        await using TestApiServer follower = await StartAsync(null);
        await follower.ExpectAsync(201, HttpMethod.Post, ConfigMaps, WithBadFinalizer("old"));

        foreach ((bool? isStrict, int code) in new (bool?, int)[] { (true, 422), (null, 422), (false, 201) })
        {
            await using TestApiServer started = await StartAsync(isStrict);

            Assert.That(await TryBadFinalizerAsync(started), Is.EqualTo(code));
            Assert.That(() => TryBadFinalizerAsync(follower), Is.EqualTo(code).After(30_000, 20));
            await started.ExpectAsync(200, HttpMethod.Put, $"{ConfigMaps}/old", WithBadFinalizer("old"));
        }
    }

    [Test]
    public async Task StoredError_MayMoveInItsList_ButNotMultiply()
    {
        static string With(string finalizers) => $$"""
            {'kind':'ConfigMap','apiVersion':'v1',
            'metadata':{'name':'old','namespace':'default','finalizers':[{{finalizers}}]} }
            """.Replace('\'', '"');
        await using StoreNode store = await TestApiServer.StartStoreAsync(_folder.FullName);
        await using TestApiServer api = await TestApiServer.StartAsync(static options => options, store.KeyValues);
        await PutAsync(store, "/registry/configmaps/default/old", With("'example.com/a','bad'"));

        await api.ExpectAsync(422, HttpMethod.Put, $"{ConfigMaps}/old", With("'bad','example.com/a','bad'"));
        await api.ExpectAsync(200, HttpMethod.Put, $"{ConfigMaps}/old", With("'bad'"));
    }

    [Test]
    public async Task ToleratedError_SkipsNoOtherRule()
    {
        await using StoreNode store = await TestApiServer.StartStoreAsync(_folder.FullName);
        await PutAsync(store, "/registry/namespaces/default", Namespace);
        await PutAsync(store, "/registry/clusterversion", "1.36");
        await using TestApiServer api = await TestApiServer.StartAsync(static options => options, store.KeyValues);

        await api.ExpectAsync(201, HttpMethod.Post, "/api/v1/namespaces/default/podtemplates", """
            {"metadata":{"name":"v"},"template":{"spec":{
            "volumes":[{"name":"v","downwardAPI":{"items":[{"path":"a","resourceFieldRef":{"containerName":"a"}}]}}],
            "containers":[{"name":"a","image":"a","volumeMounts":[{"name":"v","mountPath":"/a"}]}]}}}
            """);
        await api.ExpectAsync(422, HttpMethod.Post, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
            {"metadata":{"name":"xs.example.com"},"spec":{"group":"example.com","scope":"Cluster",
            "names":{"plural":"xs","kind":"X"},"versions":[{"name":"v1","served":true,"storage":true,"schema":{
            "openAPIV3Schema":{"type":"object","x-kubernetes-validations":[{"rule":"((("}],
            "properties":{"a":{"type":"integer","format":"int32","default":3000000000}}}}}]}}
            """);
    }

    [Test]
    public async Task NewCluster_CannotBecomeLenient()
    {
        await using TestApiServer api =
            await TestApiServer.StartAsync(static options => options with { ValidatesStrictly = false });

        Assert.That(await TryBadFinalizerAsync(api), Is.EqualTo(422));
    }

    [Test]
    public void StaticPod_StaysValid() => Assert.That(
        static () => ManifestReader.ReadValidPod(Encoding.UTF8.GetBytes(Steps[0].Body.Replace('\'', '"'))),
        Throws.Nothing);

    private static string WithBadFinalizer(string name) =>
        $$"""{"metadata":{"name":"{{name}}","finalizers":["unqualified"]} }""";

    private static async Task<int> TryBadFinalizerAsync(TestApiServer api)
    {
        (int code, _) = await api.SendAsync(HttpMethod.Post, $"{ConfigMaps}?dryRun=All", WithBadFinalizer("new"));
        return code;
    }

    private static async Task PutAsync(StoreNode store, string key, string value) => await store.KeyValues!.PutAsync(
        new PutCommand(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes(value)), default);
}
