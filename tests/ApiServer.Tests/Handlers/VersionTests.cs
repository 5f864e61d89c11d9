using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>
/// Goal: kinds with two served versions are one object, and neither version loses data (kubernetes,
/// pkg/apis/autoscaling/v1/conversion.go and pkg/apis/events/v1).
/// </summary>
public sealed class VersionTests
{
    private const string First = "/apis/autoscaling/v1/namespaces/default/horizontalpodautoscalers";
    private const string Second = "/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers";
    private const string Prefix = "autoscaling.alpha.kubernetes.io/";

    private const string Target =
        """ "scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"web"},"maxReplicas":5 """;

    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer() => _server = await TestApiServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopServer() => await _server.DisposeAsync();

    /// <summary>Each metric with its annotation in version 1.</summary>
    [TestCase(
        """{"type":"Resource","resource":{"name":"memory","target":{"type":"Utilization","averageUtilization":50}}}""",
        """{"type":"Resource","resource":{"name":"memory","targetAverageUtilization":50}}""")]
    [TestCase(
        """
        {"type":"ContainerResource","containerResource":
          {"name":"cpu","target":{"type":"AverageValue","averageValue":"2"},"container":"a"}}
        """,
        """{"type":"ContainerResource","containerResource":{"name":"cpu","container":"a","targetAverageValue":"2"}}""")]
    [TestCase(
        """
        {"type":"Pods","pods":{"metric":{"name":"hits","selector":{"matchLabels":{"a":"b"}}},
          "target":{"type":"AverageValue","averageValue":"1k"}}}
        """,
        """
        {"type":"Pods","pods":{"metricName":"hits","selector":{"matchLabels":{"a":"b"}},"targetAverageValue":"1k"}}
        """)]
    [TestCase(
        """
        {"type":"Object","object":{"describedObject":{"kind":"Ingress","name":"web"},
          "target":{"type":"AverageValue","averageValue":"3"},"metric":{"name":"hits"}}}
        """,
        """
        {"type":"Object","object":{"target":{"kind":"Ingress","name":"web"},"metricName":"hits","averageValue":"3",
          "targetValue":"0"}}
        """)]
    [TestCase(
        """
        {"type":"External","external":{"metric":{"name":"queue","selector":{"matchLabels":{"a":"b"}}},
          "target":{"type":"Value","value":"30"}}}
        """,
        """
        {"type":"External","external":{"metricName":"queue","metricSelector":{"matchLabels":{"a":"b"}},
          "targetValue":"30"}}
        """)]
    public async Task Autoscaler_ThroughVersion1_KeepsItsMetrics(string metric, string annotated)
    {
        JsonNode wanted = JsonNode.Parse($$$"""
            {"metadata":{"generateName":"scaler-","annotations":{"mine":"kept"}},
              "spec":{ {{{Target}}},"metrics":[{{{metric}}}],
                "behavior":{"scaleDown":{"selectPolicy":"Min",
                  "policies":[{"type":"Pods","value":4,"periodSeconds":15}]}} }}
            """)!;
        JsonNode created = await ExpectAsync(201, HttpMethod.Post, Second, wanted);
        string name = (string)created["metadata"]!["name"]!;
        JsonNode first = await ExpectAsync(200, HttpMethod.Get, $"{First}/{name}");
        JsonNode annotations = first["metadata"]!["annotations"]!;
        Assert.That(JsonNode.DeepEquals(
            JsonNode.Parse((string)annotations[$"{Prefix}metrics"]!), JsonNode.Parse($"[{annotated}]")),
            () => annotations.ToJsonString());
        Assert.That(
            (string?)annotations[$"{Prefix}behavior"],
            Does.Contain(""" "ScaleDown":{"StabilizationWindowSeconds":null,"SelectPolicy":"Min","""[1..]));

        first["spec"]!["maxReplicas"] = 6;
        await ExpectAsync(200, HttpMethod.Put, $"{First}/{name}", first);
        JsonNode second = await ExpectAsync(200, HttpMethod.Get, $"{Second}/{name}");
        created["spec"]!["maxReplicas"] = 6;
        Assert.That(second["spec"]!.ToJsonString(), Is.EqualTo(created["spec"]!.ToJsonString()));
        Assert.That(second["metadata"]!["annotations"]!.ToJsonString(), Is.EqualTo("""{"mine":"kept"}"""));
    }

    [TestCase(""" "targetCPUUtilizationPercentage":60, """, 60)]
    [TestCase("", 80)]
    public async Task Autoscaler_OfVersion1_GoesByTheProcessor(string fields, int percent)
    {
        JsonNode created = await ExpectAsync(201, HttpMethod.Post, First, JsonNode.Parse(
            $$$"""{"metadata":{"generateName":"cpu-"},"spec":{ {{{fields}}} {{{Target}}} }}"""));
        Assert.That((int?)created["spec"]!["targetCPUUtilizationPercentage"], Is.EqualTo(percent));
        string name = (string)created["metadata"]!["name"]!;
        JsonNode second = await ExpectAsync(200, HttpMethod.Get, $"{Second}/{name}");
        Assert.That(
            (int?)second["spec"]!["metrics"]![0]!["resource"]!["target"]!["averageUtilization"], Is.EqualTo(percent));

        second["status"] = JsonNode.Parse(
            """
            {"currentReplicas":1,"desiredReplicas":2,"conditions":[{"type":"AbleToScale","status":"True"}],
              "currentMetrics":[
                {"type":"Resource","resource":{"name":"cpu","current":{"averageValue":"1","averageUtilization":33}}}]}
            """);
        second = await ExpectAsync(200, HttpMethod.Put, $"{Second}/{name}/status", second);
        JsonNode first = await ExpectAsync(200, HttpMethod.Get, $"{First}/{name}/status");
        Assert.That((int?)first["status"]!["currentCPUUtilizationPercentage"], Is.EqualTo(33));
        first["status"]!["desiredReplicas"] = 3;
        await ExpectAsync(200, HttpMethod.Put, $"{First}/{name}/status", first);
        second["status"]!["desiredReplicas"] = 3;
        JsonNode after = await ExpectAsync(200, HttpMethod.Get, $"{Second}/{name}");
        Assert.That(after["status"]!.ToJsonString(), Is.EqualTo(second["status"]!.ToJsonString()));
    }

    [Test]
    public async Task Event_IsTheSameInBothGroups()
    {
        const string Old = "/api/v1/namespaces/default/events";
        const string New = "/apis/events.k8s.io/v1/namespaces/default/events";
        JsonNode value = KindSamples.Create(Objects.EventsV1.Event.Definition);
        value["note"] = "It began";
        value["series"] = JsonNode.Parse("""{"count":3,"lastObservedTime":"2026-01-02T03:04:05.000007Z"}""");
        JsonNode created = await ExpectAsync(201, HttpMethod.Post, New, value);
        JsonNode old = await ExpectAsync(200, HttpMethod.Get, $"{Old}/sample");
        Assert.That(
            ((string?)old["message"], (string?)old["involvedObject"]!["name"], (string?)old["reportingComponent"]),
            Is.EqualTo(("It began", "web", "example.com/test")));
        old["count"] = 7;
        await ExpectAsync(200, HttpMethod.Put, $"{Old}/sample", old);
        JsonNode list = await ExpectAsync(200, HttpMethod.Get, New);
        Assert.That((int?)list["items"]![0]!["deprecatedCount"], Is.EqualTo(7));
        Assert.That((string?)list["kind"], Is.EqualTo("EventList"));
        Assert.That(created["series"]!.ToJsonString(), Is.EqualTo(list["items"]![0]!["series"]!.ToJsonString()));
        JsonNode gone = await ExpectAsync(200, HttpMethod.Delete, $"{New}/sample");
        Assert.That((string?)gone["details"]!["group"], Is.EqualTo("events.k8s.io"));
        await ExpectAsync(404, HttpMethod.Get, $"{Old}/sample");
    }

    private async Task<JsonNode> ExpectAsync(int code, HttpMethod method, string path, JsonNode? body = null)
    {
        (int found, JsonNode response) = await _server.SendAsync(method, path, body?.ToJsonString());
        Assert.That(found, Is.EqualTo(code), () => $"{method} {path}: {response.ToJsonString()}");
        return response;
    }
}
