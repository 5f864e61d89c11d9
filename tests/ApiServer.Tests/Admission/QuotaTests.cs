using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Admission.Quotas;
using Keelson.ApiServer.Storage;
using Keelson.Objects;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>
/// Goal: quotas and limit ranges refuse in Kubernetes' words, and no number of clients and servers exceeds a quota. No
/// controller runs: the tests write the first status.
/// </summary>
[Category("Long")]
public sealed class QuotaTests
{
    private TestApiServer _server = null!;
    private string _space = "";
    private int _spaces;

    private string Core => $"/api/v1/namespaces/{_space}";

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [SetUp]
    public async Task CreateNamespaceAsync()
    {
        _space = $"space-{++_spaces}";
        await ExpectAsync(HttpMethod.Post, "/api/v1/namespaces", Named(_space, ""));
    }

    [TestCase(1)]
    [TestCase(3)]
    public async Task HundredPodsAtTwoServers_FillTheQuotasExactly(int quotas)
    {
        for (int index = 1; index <= quotas; index++)
        {
            await LimitAsync($"q{index}", $"'pods':'{(index == quotas ? 40 : 50)}'");
        }

        await using TestApiServer second = await TestApiServer.StartAsync(store: _server.Store);
        (int Code, JsonNode Body)[] responses = await Task.WhenAll(Enumerable.Range(0, 100).Select(index =>
            (index % 2 == 0 ? _server : second).SendAsync(HttpMethod.Post, $"{Core}/pods", Pod($"p{index}", ""))));
        Assert.That(
            responses.CountBy(static entry => entry.Code).Select(static pair => $"{pair.Value} × {pair.Key}"),
            Is.EquivalentTo(new[] { "40 × 201", "60 × 403" }));
        for (int index = 1; index <= quotas; index++)
        {
            Assert.That(await UsedAsync($"q{index}", "pods"), Is.EqualTo("40"));
        }
    }

    [TestCase("'cpu':'1','limits.memory':'1Gi'", "",
        "failed quota: q: must specify cpu for: a; limits.memory for: a")]
    [TestCase("'cpu':'1','memory':'1Gi','pods':'1'", "'requests':{'cpu':'1500m','memory':'2Gi'}",
        "exceeded quota: q, requested: cpu=1500m,memory=2Gi, used: cpu=0,memory=0, limited: cpu=1,memory=1Gi")]
    [TestCase("'cpu':'1','secrets':'0'", "'limits':{'cpu':'1'}", null)]
    public async Task Pod_IsRefusedBeyondTheQuota(string hard, string resources, string? why)
    {
        await LimitAsync("q", hard);
        Assert.That(await RefusalAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", resources)), Is.EqualTo(why));
    }

    [Test]
    public async Task WritesThatStoreNothing_AreNotCharged()
    {
        await LimitAsync("q", "'pods':'2'");
        await ExpectAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", ""));
        await ExpectAsync(HttpMethod.Post, $"{Core}/pods?dryRun=All", Pod("tried", ""));
        Assert.That((await _server.SendAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", ""))).Code, Is.EqualTo(409));
        Assert.That(await UsedAsync("q", "pods"), Is.EqualTo("1"));
    }

    [Test]
    public async Task Charge_IsManagedByTheServer()
    {
        await LimitAsync("q", "'pods':'2','secrets':'2'");
        await ExpectAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", ""));
        JsonNode quota = await ExpectAsync(HttpMethod.Get, $"{Core}/resourcequotas/q");
        JsonNode entry = quota["metadata"]!["managedFields"]!.AsArray()
            .Single(static each => (string?)each!["manager"] == "kube-apiserver")!;
        Assert.That(
            $"{entry["subresource"]} {entry["fieldsV1"]!.ToJsonString()}",
            Is.EqualTo("""status {"f:status":{"f:used":{"f:pods":{}}}}"""));
    }

    [Test]
    public async Task Update_IsChargedWhatItAdds()
    {
        await LimitAsync("q", "'services':'1','services.nodeports':'1'");
        await ExpectAsync(HttpMethod.Post, $"{Core}/services", Named("s", ",'spec':{'ports':[{'port':1}]}"));
        await ExpectAsync(
            HttpMethod.Put, $"{Core}/services/s", Named("s", ",'spec':{'type':'NodePort','ports':[{'port':1}]}"));
        string two = Named("s", ",'spec':{'type':'NodePort','ports':[{'name':'a','port':1},{'name':'b','port':2}]}");
        Assert.That(
            await RefusalAsync(HttpMethod.Put, $"{Core}/services/s", two),
            Does.StartWith("exceeded quota: q, requested: services.nodeports=1, used: services.nodeports=1"));
    }

    [Test]
    public async Task Quota_CountsOtherQuotas_AndRefusesWhatIsNotCountedYet()
    {
        await LimitAsync("q", "'resourcequotas':'1'");
        await ExpectAsync(HttpMethod.Post, $"{Core}/resourcequotas", Named("r", ""));
        Assert.That(
            await RefusalAsync(HttpMethod.Post, $"{Core}/resourcequotas", Named("s", "")), Does.StartWith("exceeded"));
        await ExpectAsync(
            HttpMethod.Put, $"{Core}/resourcequotas/r/status", Named("r", ",'status':{'hard':{'pods':'1'}}"));
        Assert.That(
            await RefusalAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", "")),
            Is.EqualTo("status unknown for quota: r, resources: pods"));
    }

    /// <summary>A server has stored a pod, and has failed before it has written the second quota.</summary>
    [Test]
    public async Task ChargeThatIsPending_ComesBeforeTheNextWrite([Values] bool isOfController)
    {
        await LimitAsync("q", "'pods':'1'");
        string read = (await ExpectAsync(HttpMethod.Get, $"{Core}/resourcequotas/q")).ToJsonString();
        var charged = (ResourceQuota)ObjectJson.Read(ResourceQuota.Definition, Encoding.UTF8.GetBytes(read));
        charged.Status.Used!["pods"] = Quantity.Of(1);
        await new ObjectStorage(_server.Store, TimeProvider.System).WriteAsync(
            PendingQuotas.Postpone(_space, [PendingQuotas.WriteOf(charged)]), CancellationToken.None);
        (int code, _) = isOfController
            ? await _server.SendAsync(HttpMethod.Put, $"{Core}/resourcequotas/q/status", read.Replace("\"1\"", "\"2\""))
            : await _server.SendAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", ""));
        Assert.That((code, await UsedAsync("q", "pods")), Is.EqualTo((isOfController ? 409 : 403, "1")));
    }

    [Test]
    public async Task LimitRange_GivesDefaults_ThatTheQuotaCounts()
    {
        await LimitAsync("q", "'cpu':'1'");
        await BoundAsync("'type':'Container','default':{'cpu':'500m','memory':'1Gi'},'defaultRequest':{'cpu':'100m'}");
        JsonNode pod = await ExpectAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", "'limits':{'memory':'2Gi'}"));
        Assert.That(
            (string?)pod["metadata"]!["annotations"]!["kubernetes.io/limit-ranger"],
            Is.EqualTo("LimitRanger plugin set: cpu request for container a; cpu limit for container a"));
        Assert.That(await UsedAsync("q", "cpu"), Is.EqualTo("100m"));
    }

    [TestCase("'type':'Container','max':{'cpu':'1'}", "'limits':{'cpu':'1'}", null)]
    [TestCase("'type':'Container','max':{'cpu':'1'},'min':{'memory':'1Gi'}", "'limits':{'cpu':'2','memory':'1Mi'}",
        "[minimum memory usage per Container is 1Gi, but request is 1Mi, "
        + "maximum cpu usage per Container is 1, but limit is 2]")]
    [TestCase("'type':'Pod','max':{'cpu':'1'}", "", "maximum cpu usage per Pod is 1.  No limit is specified")]
    [TestCase("'type':'Pod','maxLimitRequestRatio':{'cpu':'2'}", "'limits':{'cpu':'1'},'requests':{'cpu':'400m'}",
        "cpu max limit to request ratio per Pod is 2, but provided ratio is 2.500000")]
    public async Task Pod_IsRefusedOutsideOfTheRange(string bounds, string resources, string? why)
    {
        await BoundAsync(bounds);
        Assert.That(await RefusalAsync(HttpMethod.Post, $"{Core}/pods", Pod("p", resources)), Is.EqualTo(why));
        await ExpectAsync(HttpMethod.Delete, $"{Core}/limitranges/r");
        await ExpectAsync(HttpMethod.Post, $"{Core}/pods", Pod("later", resources));
    }

    private static string Named(string name, string rest) =>
        $"{{'metadata':{{'name':'{name}'}}{rest}}}".Replace('\'', '"');

    private static string Pod(string name, string resources) =>
        Named(name, ",'spec':{'containers':[{'name':'a','image':'a','resources':{" + resources + "}}]}");

    private Task<JsonNode> BoundAsync(string bounds) =>
        ExpectAsync(HttpMethod.Post, $"{Core}/limitranges", Named("r", ",'spec':{'limits':[{" + bounds + "}]}"));

    private async Task LimitAsync(string name, string hard)
    {
        string used = string.Join(',', hard.Split(',').Select(static item => $"{item.Split(':')[0]}:'0'"));
        string quota = Named(name, $",'spec':{{'hard':{{{hard}}}}},'status':{{'hard':{{{hard}}},'used':{{{used}}}}}");
        await ExpectAsync(HttpMethod.Post, $"{Core}/resourcequotas", quota);
        await ExpectAsync(HttpMethod.Put, $"{Core}/resourcequotas/{name}/status", quota);
    }

    private async Task<string?> UsedAsync(string name, string resource) =>
        (string?)(await ExpectAsync(HttpMethod.Get, $"{Core}/resourcequotas/{name}"))["status"]!["used"]![resource];

    private async Task<string?> RefusalAsync(HttpMethod method, string path, string body)
    {
        (int code, JsonNode response) = await _server.SendAsync(method, path, body);
        return code < 300 ? null : ((string)response["message"]!).Split("is forbidden: ")[^1];
    }

    private async Task<JsonNode> ExpectAsync(HttpMethod method, string path, string? body = null)
    {
        (int code, JsonNode response) = await _server.SendAsync(method, path, body);
        Assert.That(code, Is.LessThan(300), response.ToJsonString());
        return response;
    }
}
