using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Tests.Extensions;
using static Keelson.ApiServer.Tests.History.TestHistory;

namespace Keelson.ApiServer.Tests.History;

/// <summary>Goal: a past claim names its own volume while the data exists, and the warning tells the truth.</summary>
internal sealed class PastClaimTests
{
    private const string Component = "?fieldManager=kube-controller-manager";
    private const string Removal = "'removal.volumes.keelson/VOLUME'";
    private const string Keep = "'keep.volumes.keelson/VOLUME':'60 SPACE/db'";
    private const string Modes = """ "accessModes":["ReadWriteOnce"] """;
    private const string Request = $$"""{{Modes}},"resources":{"requests":{"storage":"1"} }""";

    private TestApiServer _server = null!;

    /// <summary>It records nothing, so its changes are like those that were trimmed.</summary>
    private TestApiServer _unaware = null!;

    private HttpClient _controller = null!;
    private string _space = "";

    private string Claims => $"/api/v1/namespaces/{_space}/persistentvolumeclaims";

    private string Volume => $"pvc-{_space}";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await TestApiServer.StartAsync(static options => options with { History = new() });
        _unaware = await TestApiServer.StartAsync(store: _server.Store);
        _controller = _server.CreateUser("system:kube-controller-manager", "system:masters");
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        _controller.Dispose();
        await _unaware.DisposeAsync();
        await _server.DisposeAsync();
    }

    [SetUp]
    public async Task CreateNamespaceAsync()
    {
        _space = $"n{Guid.NewGuid():N}";
        string body = $$"""{"metadata":{"name":"{{_space}}"} }""";
        await _server.ExpectAsync(201, HttpMethod.Post, "/api/v1/namespaces", body);
    }

    [TestCase("VOLUME SPACE/db", true, "keeps its data until")]
    [TestCase("pvc-earlier SPACE/db", false, "comes back without its data")]
    [TestCase("VOLUME other/db", false, "comes back without its data")]
    public async Task Claim_WhoseVolumeIsGone_NamesIt_IfANodeKeepsItsData(string list, bool namesIt, string warning)
    {
        await CreateClaimAsync("db", Volume);
        string then = await DeleteClaimAsync("db");
        await CreateNodeAsync($"'volumes.keelson/released':'{list}'");

        await CheckAsync(then, namesIt, warning);
    }

    [TestCase("Retain", "", true, "kubectl patch pv pvc-")]
    [TestCase("Delete", "", true, "still has its data")]
    [TestCase("Delete", $"{Removal}:'requested',{Keep}", true, "still has its data")]
    [TestCase("Delete", $"{Removal}:'requested'", false, "without its data")]
    [TestCase("Delete", $"{Removal}:'done',{Keep}", false, "without its data")]
    public async Task Claim_WhoseVolumeIsReleased_WaitsForIt_UnlessItsDataGoes(
        string policy, string annotations, bool namesIt, string warning)
    {
        await CreateVolumeAsync(policy, await CreateClaimAsync("db", Volume));
        Assert.That($"{(await _server.GetAsync($"{ChangesIn(_space)}?at={Now()}"))["warnings"]}", Is.EqualTo("[]"));
        string then = await DeleteClaimAsync("db");
        await CreateNodeAsync(annotations);

        await CheckAsync(then, namesIt, warning);
    }

    [TestCase(true)]
    [TestCase(false)]
    public async Task Claim_WithoutARecordedBinding_GetsItsOwnVolume_AndNeverThatOfItsSuccessor(bool wasBound)
    {
        await CreateClaimAsync("db", "");
        if (wasBound)
        {
            string binding = $$"""{"spec":{"volumeName":"{{Volume}}"} }""";
            await _unaware.ExpectAsync(200, HttpMethod.Patch, $"{Claims}/db", binding);
        }

        string then = await DeleteClaimAsync("db");
        await CreateClaimAsync("db", "pvc-next");
        await DeleteClaimAsync("db");
        await CreateNodeAsync(@"'volumes.keelson/released':'pvc-next SPACE/db\nVOLUME SPACE/db'");

        JsonNode claim = await _server.GetAsync($"{ChangesIn(_space)}?at={then}&resource=pvc&name=db");
        Assert.That((string?)claim["spec"]!["volumeName"], Is.EqualTo(wasBound ? Volume : null));
    }

    // The tenant can forge the binder's annotation, and so that proves nothing.
    [TestCase(true)]
    [TestCase(false)]
    public async Task Claim_ThatAnAdministratorBringsBack_GetsOnlyDataThatItHad(bool isOwn)
    {
        (_, JsonNode made) = await _server.Admin.SendAsync(HttpMethod.Post, Claims, $$"""
            {"metadata":{"name":"db","uid":"{{_space}}","annotations":{"pv.kubernetes.io/bound-by-controller":"yes"} },
             "spec":{ {{Request}} } }
            """);
        string volume = isOwn ? $"pvc-{made["metadata"]!["uid"]}" : Volume;
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{Claims}/db", $$"""{"spec":{"volumeName":"{{volume}}"} }""");
        string query = $"{ChangesIn(_space)}?at={await DeleteClaimAsync("db")}&resource=pvc";
        await CreateNodeAsync($"'volumes.keelson/released':'{volume} SPACE/db'");

        JsonNode page = await _server.GetAsync(query);
        Assert.That($"{page["warnings"]}", Does.Contain(isOwn ? "gets the data back" : "kubectl annotate pvc"));
        string printed = $"{page["documents"]![0]}";
        Assert.That(printed, Does.Contain(volume).And.Not.Contain("\"uid\""));
        (_, JsonNode back) = await _server.Admin.SendAsync(HttpMethod.Post, Claims, printed);
        Assert.That((string?)back["spec"]!["volumeName"], Is.EqualTo(volume));
        Assert.That(
            (string?)back["metadata"]!["annotations"]?["volumes.keelson/recover"], Is.EqualTo(isOwn ? "true" : null));
    }

    [TestCase("pvc-gone", null)]
    [TestCase("disk", "disk")]
    public async Task Claim_ThatAPersonBound_DoesNotWaitForAProvisionedVolume_WhoseDataIsGone(string name, string? kept)
    {
        await _server.ExpectAsync(201, HttpMethod.Post, Claims, $$"""
            {"metadata":{"name":"db"},"spec":{ {{Request}},"volumeName":"{{name}}"} }
            """);
        string then = await DeleteClaimAsync("db");

        JsonNode claim = await _server.GetAsync($"{ChangesIn(_space)}?at={then}&resource=pvc&name=db");
        Assert.That((string?)claim["spec"]!["volumeName"], Is.EqualTo(kept));
    }

    [Test]
    public async Task StatefulSet_ThatTookItsClaimsWithIt_ComesAfterThem()
    {
        string sets = $"/apis/apps/v1/namespaces/{_space}/statefulsets";
        await _server.ExpectAsync(201, HttpMethod.Post, sets, $$"""
            {"metadata":{"name":"db"},"spec":{"selector":{"matchLabels":{"a":"b"} },
             "template":{"metadata":{"labels":{"a":"b"} },"spec":{"containers":[{"name":"c","image":"i"}]} },
             "volumeClaimTemplates":[{"metadata":{"name":"data"},"spec":{ {{Request}} } }]} }
            """);
        await CreateClaimAsync("data-db-0", Volume);
        await CreateClaimAsync("data-db-old-0", "pvc-other");
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{sets}/db?propagationPolicy=Foreground");
        await DeleteClaimAsync("data-db-0");
        await DeleteClaimAsync("data-db-old-0");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{sets}/db", """{"metadata":{"finalizers":null}}""");
        await CreateNodeAsync(@"'volumes.keelson/released':'VOLUME SPACE/data-db-0\npvc-other SPACE/data-db-old-0'");

        string query = $"{ChangesIn(_space)}?resource=statefulsets&name=db";
        JsonNode list = await _server.GetAsync($"{query}&at={(await _server.ListChangesAsync(query))[0]["restoreAt"]}");
        Assert.That(list["items"]!.AsArray().Texts("kind"), Is.EqualTo(["PersistentVolumeClaim", "StatefulSet"]));
        Assert.That((string?)list["items"]![0]!["spec"]!["volumeName"], Is.EqualTo(Volume));
    }

    [Test]
    public async Task Backup_PrintsItsClaimsWithTheirVolumes_AndItsSecrets()
    {
        await CreateVolumeAsync("Delete", await CreateClaimAsync("db", Volume));
        await _server.ExpectAsync(201, HttpMethod.Post, $"/api/v1/namespaces/{_space}/secrets", """
            {"metadata":{"name":"s"},"data":{"a":"findme00"}}
            """);
        await using TestApiServer view =
            await TestApiServer.StartAsync(static options => options with { IsReadOnly = true }, store: _server.Store);

        JsonNode page = await view.GetAsync($"{ChangesIn(_space)}?at={Now()}");
        Assert.That($"{page["documents"]}", Does.Contain("findme00").And.Contain(Volume));
        Assert.That($"{await _server.GetAsync($"{ChangesIn(_space)}?at={Now()}")}", Does.Not.Contain("findme00"));
        await view.ExpectAsync(404, HttpMethod.Get, ChangesIn(_space));
    }

    [TestCase("Retain", true, "kubectl patch pv")]
    [TestCase("Delete", false, "comes back without its data")]
    public async Task Backup_NamesAnotherProvisionersVolume_OnlyIfItIsRetained(string policy, bool isNamed, string text)
    {
        await CreateVolumeAsync(policy, await CreateClaimAsync("db", Volume), "csi.a.test");
        await using TestApiServer view =
            await TestApiServer.StartAsync(static options => options with { IsReadOnly = true }, store: _server.Store);

        JsonNode page = await view.GetAsync($"{ChangesIn(_space)}?at={Now()}&resource=pvc");
        Assert.That($"{page["warnings"]}", Does.Contain(text));
        Assert.That($"{page["documents"]}", isNamed ? Does.Contain(Volume) : Does.Not.Contain(Volume));
    }

    /// <summary>As a StatefulSet's controller and the binder leave it.</summary>
    /// <returns>Its UID.</returns>
    private async Task<string> CreateClaimAsync(string name, string volume)
    {
        (_, JsonNode claim) = await _controller.SendAsync(HttpMethod.Post, Claims + Component, $$"""
            {"metadata":{"name":"{{name}}","annotations":{"pv.kubernetes.io/bound-by-controller":"yes"} },
             "spec":{ {{Request}},"volumeName":"{{volume}}"} }
            """);
        return $"{claim["metadata"]!["uid"]}";
    }

    /// <returns>The time before the deletion.</returns>
    private async Task<string> DeleteClaimAsync(string name)
    {
        string then = Now();
        await _server.ExpectAsync(200, HttpMethod.Delete, $"{Claims}/{name}");
        await _server.ExpectAsync(200, HttpMethod.Patch, $"{Claims}/{name}", """{"metadata":{"finalizers":null}}""");
        return then;
    }

    private async Task CreateVolumeAsync(string policy, string claimUid, string by = "volumes.keelson/directory") =>
        await _server.ExpectAsync(201, HttpMethod.Post, "/api/v1/persistentvolumes", $$"""
            {"metadata":{"name":"{{Volume}}","annotations":{"volume.kubernetes.io/selected-node":"{{_space}}",
              "pv.kubernetes.io/provisioned-by":"{{by}}"} },
             "spec":{ {{Modes}},"capacity":{"storage":"1"},"hostPath":{"path":"/tmp/a"},
              "persistentVolumeReclaimPolicy":"{{policy}}",
              "claimRef":{"namespace":"{{_space}}","name":"db","uid":"{{claimUid}}"} } }
            """);

    private async Task CreateNodeAsync(string annotations)
    {
        string body = $"{{'metadata':{{'name':'SPACE','annotations':{{ {annotations} }} }} }}".Replace('\'', '"')
            .Replace("VOLUME", Volume, StringComparison.Ordinal).Replace("SPACE", _space, StringComparison.Ordinal);
        await _server.ExpectAsync(201, HttpMethod.Post, "/api/v1/nodes", body);
    }

    /// <summary>Without its data, a claim that a controller has made is left to that controller.</summary>
    private async Task CheckAsync(string time, bool namesVolume, string warning)
    {
        string query = $"{ChangesIn(_space)}?at={time}&resource=pvc";
        JsonNode page = await _server.GetAsync(query);
        Assert.That(page["warnings"]!.AsArray().GetValues<string>().Single(), Does.Contain(warning));
        Assert.That($"{page["documents"]}", namesVolume ? Does.Contain(Volume) : Is.EqualTo("[]"));

        using HttpResponseMessage one = await _server.Admin.GetAsync(new Uri($"{query}&name=db", UriKind.Relative));
        JsonNode claim = await TestApiServer.ReadAsync(one);
        Assert.That($"{one.Headers.Warning}", Does.Contain(warning));
        Assert.That((string?)claim["spec"]!["volumeName"], Is.EqualTo(namesVolume ? Volume : null));
        Assert.That($"{claim}", Does.Not.Contain("volumes.keelson/recover"));
    }
}
