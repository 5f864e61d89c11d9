using System.Text.Json.Nodes;
using Keelson.ApiServer.Admission.Webhooks;
using Keelson.ApiServer.Transport.Webhooks;
using Microsoft.AspNetCore.Http;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>
/// Goal: a webhook that is dead, late or wrong refuses what its failure policy says, and never locks the cluster out.
/// </summary>
[Category("Long")]
public sealed class WebhookFailureTests : AdmissionFixture
{
    private const string Controller = "system:serviceaccount:kube-system:replicaset-controller";
    private const string Gone = """{"clientConfig":{"service":{"namespace":"home","name":"gone"}}}""";
    private const string OwnPod = $$"""{"metadata":{"generateName":"a","labels":{"app":"hook"} },{{PodSpec}} }""";
    private const string OtherPod = $$"""{"metadata":{"generateName":"a","labels":{"app":"x"} },{{PodSpec}} }""";
    private const string Leases = "/apis/coordination.k8s.io/v1/namespaces";
    private const string Lease = """{"metadata":{"name":"n"}}""";

    [OneTimeSetUp]
    public async Task AddObjectsAsync()
    {
        await CreateAsync("/api/v1/namespaces", """{"metadata":{"name":"home"}}""");
        await CreateAsync("/api/v1/namespaces/home/services", """
            {"metadata":{"name":"gone"},"spec":{"selector":{"app":"hook"},"ports":[{"port":443}]}}
            """);
    }

    [TestCase(Mutating, "<html>", "the response is not an AdmissionReview")]
    [TestCase(Mutating, "", "the response is not an AdmissionReview")]
    [TestCase(Mutating, "{}", "received invalid webhook response: webhook response was absent")]
    [TestCase(Mutating, """{"response":{"uid":"other","allowed":true}}""", "expected response.uid=")]
    [TestCase(Mutating, """{"response":{"uid":"UID","allowed":true}}""", "Kind=AdmissionReview, got /, Kind=")]
    [TestCase(Mutating, "\"allowed\":true,\"patch\":\"W10=\"", "response.patch but not response.patchType")]
    [TestCase(Mutating, "\"allowed\":true,\"patch\":\"e30=\",\"patchType\":\"JSONPatch\"", "undecodable patch")]
    [TestCase(Mutating, "\"allowed\":true,\"patch\":[256]", "expected a number from 0 to 255")]
    [TestCase(Validating, "\"allowed\":true,\"patch\":\"W10=\"", "validating webhook may not return response.patch")]
    [TestCase(Validating, "HUGE", "the response is longer than 8388608 bytes")]
    public async Task WrongAnswer_IsAFailure_WhichThePolicyDecidesOn(string kind, string response, string expected)
    {
        Hook.Serve("/w", (review, call) => response.StartsWith('"') ? HandleAsync(review, call, response)
            : call.Response.WriteAsync(response == "HUGE" ? new string(' ', WebhookCaller.ResponseBytesMax + 1)
                : response.Replace("UID", (string)review["request"]!["uid"]!, StringComparison.Ordinal)));
        await RegisterAsync(kind, "w", Rule("configmaps"));
        Reply reply = await SendAsync("POST", Maps, Unnamed);
        Assert.That(reply.Code, Is.EqualTo(500));
        Assert.That(
            reply.Message,
            Does.StartWith("Internal error occurred: failed calling webhook \"w.example.com\": ")
                .And.Contains(expected));

        await SendAsync("DELETE", $"{Registration}/{kind}/w");
        await RegisterAsync(kind, "w", Rule("configmaps"), """{"failurePolicy":"Ignore"}""");
        await CreateAsync(Maps, Unnamed);
    }

    [TestCase("""{"op":"remove","path":"/none/x"}""", 500, "a patch that cannot be applied")]
    [TestCase("""{"op":"add","path":"/data","value":1}""", 500, "a patch that cannot be applied")]
    [TestCase("""{"op":"add","path":"/kind","value":"Secret"}""", 500, "makes a v1 Secret of a v1 ConfigMap")]
    [TestCase("""{"op":"add","path":"/metadata/name","value":"b"}""", 500, "changes the name")]
    [TestCase("""{"op":"add","path":"/metadata/namespace","value":"home"}""", 400, "namespace")]
    [TestCase("""{"op":"add","path":"/metadata/uid","value":"other"}""", 422, "field is immutable")]
    [TestCase("""{"op":"add","path":"/data","value":{"a b":""}}""", 422, "data[a b]")]
    public async Task Patch_ThatMakesAnotherObject_IsRefused_EvenWithIgnore(string operation, int code, string expected)
    {
        JsonNode made = await CreateAsync(Maps, Unnamed);
        await AddAsync(Mutating, "m", Rule("configmaps"), Patch($"[{operation}]"), """{"failurePolicy":"Ignore"}""");
        foreach ((string method, string body) in new[] { ("PATCH", "{}"), ("PUT", made.ToJsonString()) })
        {
            Reply reply = await SendAsync(method, $"{Maps}/{made["metadata"]!["name"]}", body);
            Assert.That(reply.Code, Is.EqualTo(code), method);
            Assert.That(reply.Message, Does.Contain(expected), method);
        }
    }

    [TestCase(Controller, "/api/v1/namespaces/home/pods", OwnPod, 201)]
    [TestCase(Controller, "/api/v1/namespaces/kube-system/pods", OtherPod, 201)]
    [TestCase("system:node:n", $"{Leases}/kube-node-lease/leases", Lease, 201)]
    [TestCase(Controller, "/api/v1/namespaces/home/pods", OtherPod, 500)]
    [TestCase(Controller, $"{Default}/pods", OwnPod, 500)]
    [TestCase(Controller, "/api/v1/namespaces/home/secrets", Unnamed, 500)]
    [TestCase(Controller, $"{Leases}/home/leases", Lease, 500)]
    [TestCase("system:serviceaccount:kube-system:default", "/api/v1/namespaces/home/pods", OwnPod, 500)]
    [TestCase(null, "/api/v1/namespaces/home/pods", OwnPod, 500)]
    public async Task DeadWebhook_LetsOnlyTheClustersRepairThrough(string? user, string path, string body, int code)
    {
        await RegisterAsync(Validating, "dead", Rule("*/*"), Gone);
        Reply reply = await SendAsync("POST", path, body, user);
        Assert.That(reply.Code, Is.EqualTo(code), reply.Message);
    }

    [Test]
    public async Task Exemption_ShowsInEventsAndMetrics_AndDoesNotOverrideADenial()
    {
        const string Pods = "/api/v1/namespaces/kube-system/pods";
        await RegisterAsync(Mutating, "seen", Rule("*/*"), Gone);
        await AddAsync(Validating, "alive", Rule("pods"), "\"allowed\":false");
        Assert.That((await SendAsync("POST", Pods, OwnPod, Controller)).Code, Is.EqualTo(400));
        Assert.That(
            await ReadMetricsAsync(),
            Does.Contain("keelson_admission_webhook_exemptions_total{name=\"seen.example.com\",type=\"admit\"} 1")
                .And.Contains("apiserver_admission_webhook_rejection_count{"));
        await UntilEventAsync("seen", "WebhookBypassed");
    }

    [Test]
    public async Task Server_StartsBehindADeadWebhook_AndKnowsItFromItsFirstRequest()
    {
        await RegisterAsync(Validating, "dead", Rule("*/*"), Gone);
        await using TestApiServer second = await TestApiServer.StartAsync(store: Api.Store);
        Assert.That((await second.SendAsync(HttpMethod.Post, Maps, Unnamed)).Code, Is.EqualTo(500));
    }

    [Test]
    public async Task WebhookThatHangs_OpensItsCircuit_WhichItsFirstAnswerCloses()
    {
        Hook.Serve("/slow", static (_, call) => Task.Delay(Timeout.Infinite, call.RequestAborted));
        await RegisterAsync(Validating, "slow", Rule("configmaps"), """{"timeoutSeconds":1}""");
        Reply[] late =
            await Task.WhenAll(
                Enumerable.Range(0, CircuitBreaker.TimeoutsMax).Select(_ => SendAsync("POST", Maps, Unnamed)));
        Assert.That(
            late.Select(static reply => reply.Message), Has.All.EndsWith("?timeout=1s\": context deadline exceeded"));
        await UntilEventAsync("slow", "WebhookCircuitOpened");

        Hook.Serve("/slow", static (review, call) => HandleAsync(review, call, "\"allowed\":true"));
        await UntilAsync(async () => (await SendAsync("POST", Maps, Unnamed)).Code == 201);
        await UntilEventAsync("slow", "WebhookCircuitClosed");
    }

    [Test]
    public void OpenCircuit_AllowsACallIfNoneWaits_AndElseOneEachSecond()
    {
        (var time, var breaker) = (TestObjects.Clock(), new CircuitBreaker());
        bool Call(bool? isLate) => breaker.TryBegin(time) && breaker.End(isLate);
        Assert.That(
            (bool[])[Call(true), Call(true), Call(false), Call(true), Call(true), Call(null), Call(true)],
            Is.EqualTo([false, false, false, false, false, false, true]));
        Assert.That((breaker.TryBegin(time), breaker.TryBegin(time)), Is.EqualTo((true, false)));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.That((breaker.TryBegin(time), breaker.TryBegin(time)), Is.EqualTo((true, false)));
        Assert.That((breaker.End(isTimeout: false), breaker.TryBegin(time)), Is.EqualTo((true, true)));
    }

    private Task UntilEventAsync(string name, string reason) => UntilAsync(async () =>
        (await SendAsync("GET", $"{Default}/events?fieldSelector=involvedObject.name={name},reason={reason}"))
            .Body["items"]!.AsArray().Count > 0);
}
