using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Strategies;
using Keelson.Objects.CoreV1;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>
/// Goal: deletion works as clients and controllers expect (apiserver, pkg/registry/rest/delete.go and
/// pkg/registry/generic/registry/store.go).
/// </summary>
public sealed class DeletionTests
{
    private const string Core = "/api/v1/namespaces/default";
    private const string ConfigMaps = $"{Core}/configmaps";

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    [Test]
    public async Task Pod_OnANode_EndsInItsTimeOrSooner()
    {
        const string Path = $"{Core}/pods/slow";
        await CreatePodAsync("slow", """ "nodeName":"n","terminationGracePeriodSeconds":120, """);
        JsonNode marked = await ExpectAsync(200, HttpMethod.Delete, Path);
        DateTimeOffset end = (DateTimeOffset)marked["metadata"]!["deletionTimestamp"]!;
        Assert.That(PeriodOf(marked), Is.EqualTo(120));
        Assert.That(end - DateTimeOffset.UtcNow, Is.GreaterThan(TimeSpan.FromSeconds(110)));
        Assert.That((int?)marked["metadata"]!["generation"], Is.EqualTo(2));

        // The kubelet still reports on the pod.
        marked["status"]!["phase"] = "Running";
        await ExpectAsync(200, HttpMethod.Put, $"{Path}/status", marked.ToJsonString());
        JsonNode later = await ExpectAsync(200, HttpMethod.Delete, Path, """{"gracePeriodSeconds":160}""");
        Assert.That(PeriodOf(later), Is.EqualTo(120));
        JsonNode sooner = await ExpectAsync(200, HttpMethod.Delete, Path, """{"gracePeriodSeconds":105}""");
        Assert.That(
            (PeriodOf(sooner), (DateTimeOffset)sooner["metadata"]!["deletionTimestamp"]!),
            Is.EqualTo((105, end.AddSeconds(-15))));

        JsonNode gone = await ExpectAsync(200, HttpMethod.Delete, Path, """{"gracePeriodSeconds":0}""");
        Assert.That((string?)gone["kind"], Is.EqualTo("Pod"));
        await ExpectAsync(404, HttpMethod.Get, Path);
    }

    [TestCase(700, 700, 700)]
    [TestCase(30, 1, 600)]
    [TestCase(0, 0, 600)]
    public void Period_ShortenedAfterTenMinutes_DoesNotEndInThePast(long asked, long period, int end)
    {
        var pod = new Pod { Spec = { NodeName = "n", TerminationGracePeriodSeconds = 3600 } };
        DateTimeOffset start = TestObjects.Now;
        Deletion.Apply(pod, new(), new PodStrategy(), start);
        Deletion.Apply(pod, new() { GracePeriodSeconds = asked }, new PodStrategy(), start.AddMinutes(10));
        Assert.That(pod.Metadata.DeletionTimestamp, Is.EqualTo(start.AddSeconds(end)));
        Assert.That(pod.Metadata.DeletionGracePeriodSeconds, Is.EqualTo(period));
    }

    /// <summary>No calendar has the end of such a period.</summary>
    [Test]
    public async Task Pod_WithAnEndlessPeriod_CanStillEndSooner()
    {
        const string Path = $"{Core}/pods/endless";
        await CreatePodAsync("endless", $""" "nodeName":"n","terminationGracePeriodSeconds":{long.MaxValue}, """);
        await ExpectAsync(200, HttpMethod.Delete, Path);
        JsonNode sooner = await ExpectAsync(200, HttpMethod.Delete, Path, """{"gracePeriodSeconds":30}""");
        var end = (DateTimeOffset)sooner["metadata"]!["deletionTimestamp"]!;
        Assert.That(end - DateTimeOffset.UtcNow, Is.LessThanOrEqualTo(TimeSpan.FromSeconds(30)));
        await ExpectAsync(200, HttpMethod.Delete, Path, """{"gracePeriodSeconds":0}""");
    }

    [TestCase("")]
    [TestCase(""" "nodeName":"n","terminationGracePeriodSeconds":0, """)]
    public async Task Pod_WithNothingToEnd_GoesAtOnce(string fields)
    {
        await CreatePodAsync("quick", fields);
        await ExpectAsync(200, HttpMethod.Delete, $"{Core}/pods/quick");
        await ExpectAsync(404, HttpMethod.Get, $"{Core}/pods/quick");
    }

    [TestCase("configmaps", """{"propagationPolicy":"Foreground"}""", "foregroundDeletion")]
    [TestCase("configmaps", """{"propagationPolicy":"Orphan"}""", "orphan")]
    [TestCase("configmaps", """{"orphanDependents":true}""", "orphan")]
    [TestCase("configmaps", """{"propagationPolicy":"Background"}""", null)]
    [TestCase("configmaps", null, null)]
    [TestCase("replicationcontrollers", null, "orphan")]
    [TestCase("replicationcontrollers", """{"propagationPolicy":"Background"}""", null)]
    [TestCase("events", """{"propagationPolicy":"Orphan"}""", null)]
    public async Task Owner_Deleted_WaitsForTheCollectorWhereItMust(string plural, string? options, string? finalizer)
    {
        JsonNode value = KindSamples.Create(
            Objects.Scheme.Kinds.First(kind => kind.Group.Length == 0 && kind.Plural == plural));
        string name = $"owner-{Guid.NewGuid()}";
        value["metadata"]!["name"] = name;
        await ExpectAsync(201, HttpMethod.Post, $"{Core}/{plural}", value.ToJsonString());
        JsonNode response = await ExpectAsync(200, HttpMethod.Delete, $"{Core}/{plural}/{name}", options);
        if (finalizer is null)
        {
            Assert.That((string?)response["details"]!["kind"], Is.EqualTo(plural));
            await ExpectAsync(404, HttpMethod.Get, $"{Core}/{plural}/{name}");
            return;
        }

        Assert.That(response["metadata"]!["finalizers"]!.ToJsonString(), Is.EqualTo($"[\"{finalizer}\"]"));
        response["metadata"]!["finalizers"] = new JsonArray();
        await ExpectAsync(200, HttpMethod.Put, $"{Core}/{plural}/{name}", response.ToJsonString());
        await ExpectAsync(404, HttpMethod.Get, $"{Core}/{plural}/{name}");
    }

    [TestCase("""{"preconditions":{"uid":"another"}}""", 409,
        "Operation cannot be fulfilled on ConfigMap \"x\": the UID in the precondition (another) does not match the "
        + "UID in record (*). The object might have been deleted and then recreated")]
    [TestCase("""{"preconditions":{"resourceVersion":"1"}}""", 409,
        "Operation cannot be fulfilled on ConfigMap \"x\": the ResourceVersion in the precondition (1) does not match "
        + "the ResourceVersion in record (*). The object might have been modified")]
    [TestCase("""{"propagationPolicy":"Gently"}""", 422,
        "DeleteOptions.meta.k8s.io \"\" is invalid: propagationPolicy: Unsupported value: \"Gently\": supported "
        + "values: \"Foreground\", \"Background\", \"Orphan\", \"nil\"")]
    [TestCase("""{"propagationPolicy":"Orphan","orphanDependents":true}""", 422,
        "DeleteOptions.meta.k8s.io \"\" is invalid: propagationPolicy: Invalid value: \"Orphan\": orphanDependents and "
        + "deletionPropagation cannot be both set")]
    [TestCase("""{"dryRun":["Some"]}""", 422,
        "DeleteOptions.meta.k8s.io \"\" is invalid: dryRun: Unsupported value: [\"Some\"]: supported values: "
        + "\"All\"")]
    [TestCase("""{"ignoreStoreReadErrorWithClusterBreakingPotential":true,"gracePeriodSeconds":0}""", 422,
        "DeleteOptions.meta.k8s.io \"\" is invalid: ignoreStoreReadErrorWithClusterBreakingPotential: Invalid value: "
        + "true: cannot be set together with .gracePeriodSeconds")]
    public async Task Delete_WithWrongOptions_SaysWhyAndKeepsTheObject(string options, int code, string message)
    {
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"x"}}""");
        JsonNode status = await ExpectAsync(code, HttpMethod.Delete, $"{ConfigMaps}/x", options);
        string pattern = $"^{System.Text.RegularExpressions.Regex.Escape(message).Replace("\\*", "[^)]+")}$";
        Assert.That((string?)status["message"], Does.Match(pattern));
        await ExpectAsync(200, HttpMethod.Get, $"{ConfigMaps}/x");
    }

    [TestCase("?dryRun=All", null)]
    [TestCase("?dryRun=All", "{}")]
    [TestCase("", """{"dryRun":["All"]}""")]
    public async Task Delete_AsDryRun_KeepsTheObject(string query, string? options)
    {
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"kept"}}""");
        JsonNode response = await ExpectAsync(200, HttpMethod.Delete, $"{ConfigMaps}/kept{query}", options);
        Assert.That((string?)response["status"], Is.EqualTo("Success"));
        await ExpectAsync(200, HttpMethod.Get, $"{ConfigMaps}/kept");
    }

    [Test]
    public async Task Delete_WithOptionsInThePath_FollowsThem()
    {
        await ExpectAsync(201, HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"path"}}""");
        JsonNode marked =
            await ExpectAsync(200, HttpMethod.Delete, $"{ConfigMaps}/path?propagationPolicy=Foreground");
        Assert.That(marked["metadata"]!["finalizers"]!.ToJsonString(), Is.EqualTo("""["foregroundDeletion"]"""));
        // Clients with the deprecated option learn that the deletion is not complete.
        const string Held = """{"metadata":{"name":"held","finalizers":["example.com/keeper"]}}""";
        await ExpectAsync(201, HttpMethod.Post, ConfigMaps, Held);
        await ExpectAsync(202, HttpMethod.Delete, $"{ConfigMaps}/held?orphanDependents=false");
    }

    [Test]
    public async Task DeleteCollection_EndsWhatIsSelected()
    {
        const string Secrets = $"{Core}/secrets";
        foreach (string name in new[] { "a1", "a2", "a3", "b1" })
        {
            await ExpectAsync(
                201,
                HttpMethod.Post,
                Secrets,
                $$$"""{"metadata":{"name":"{{{name}}}","labels":{"group":"{{{name[0]}}}"} } }""");
        }

        await ExpectAsync(200, HttpMethod.Delete, $"{Secrets}?labelSelector=group%3Da&dryRun=All");
        Assert.That(await NamesAsync(Secrets), Is.EqualTo(new[] { "a1", "a2", "a3", "b1" }));
        JsonNode deleted = await ExpectAsync(200, HttpMethod.Delete, $"{Secrets}?labelSelector=group%3Da&limit=2");
        Assert.That(((string?)deleted["kind"], deleted["items"]!.AsArray().Count), Is.EqualTo(("SecretList", 2)));
        Assert.That(await NamesAsync(Secrets), Is.EqualTo(new[] { "a3", "b1" }));
        Assert.That((string?)deleted["metadata"]!["continue"], Is.Not.Empty);
        // A last term that ends with a backslash must not be taken for no term.
        await ExpectAsync(400, HttpMethod.Delete, $"{Secrets}?fieldSelector=metadata.name%3Db1%5C");
        await ExpectAsync(400, HttpMethod.Delete, Secrets, """{"kind":"Secret","metadata":{"name":"b1"}}""");
        await ExpectAsync(200, HttpMethod.Delete, $"{Secrets}?fieldSelector=metadata.name%3Db1");
        Assert.That(await NamesAsync(Secrets), Is.EqualTo(new[] { "a3" }));
        await ExpectAsync(200, HttpMethod.Delete, Secrets);
        Assert.That(await NamesAsync(Secrets), Is.Empty);
    }

    [Test]
    public async Task DeleteCollection_WithALimit_GoesOnWithItsToken()
    {
        const string Accounts = $"{Core}/serviceaccounts";
        foreach (string name in new[] { "a", "b", "c" })
        {
            await ExpectAsync(201, HttpMethod.Post, Accounts, $$$"""{"metadata":{"name":"{{{name}}}"} }""");
        }

        JsonNode first = (await ExpectAsync(200, HttpMethod.Delete, $"{Accounts}?limit=2"))["metadata"]!;
        Assert.That((long?)first["remainingItemCount"], Is.EqualTo(1));
        await ExpectAsync(201, HttpMethod.Post, Accounts, """{"metadata":{"name":"aa"}}""");
        JsonNode rest = await ExpectAsync(
            200, HttpMethod.Delete, $"{Accounts}?limit=2&continue={(string?)first["continue"]}");
        Assert.That(rest["items"]!.AsArray().Select(item => (string?)item!["metadata"]!["name"]), Is.EqualTo(["c"]));
        Assert.That(rest["metadata"]!["continue"], Is.Null);
        Assert.That(await NamesAsync(Accounts), Is.EqualTo(new[] { "aa" }));
    }

    /// <summary>Deleting everything by mistake must be impossible here.</summary>
    [TestCase("/api/v1/namespaces")]
    [TestCase("/api/v1/secrets")]
    public async Task DeleteCollection_WhereKubernetesHasNone_IsRefused(string path) =>
        await ExpectAsync(405, HttpMethod.Delete, path);

    private static int? PeriodOf(JsonNode value) => (int?)value["metadata"]!["deletionGracePeriodSeconds"];

    private async Task<string?[]> NamesAsync(string path) =>
    [
        .. (await ExpectAsync(200, HttpMethod.Get, path))["items"]!.AsArray()
            .Select(item => (string?)item!["metadata"]!["name"]),
    ];

    private Task CreatePodAsync(string name, string fields) => ExpectAsync(
        201,
        HttpMethod.Post,
        $"{Core}/pods",
        $$$"""{"metadata":{"name":"{{{name}}}"},"spec":{ {{{fields}}} "containers":[{"name":"a","image":"a"}]}}""");

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, string? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body);
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
