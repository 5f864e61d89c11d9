using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.Objects;

namespace Keelson.ApiServer.Tests.Pipeline;

/// <summary>
/// Goal: from 1.36 on, those who monitor the server can read /statusz and /flagz in upstream's forms.
/// </summary>
internal sealed class ZPageTests
{
    [Test]
    public async Task Pages_AreTextOrTheDocumentThatWasAskedFor()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(
            static options => options with { Flags = new Dictionary<string, string> { ["event-ttl"] = "2h" } });
        using HttpClient monitor = server.CreateUser("monitor", "system:monitoring");
        static string Form(string kind) => $"Accept: application/json;v=v1beta1;g=config.k8s.io;as={kind}";

        Assert.That($"{(await monitor.SendAsync(HttpMethod.Get, "/flagz")).Body}", Does.Contain("event-ttl: 2h"));
        Assert.That(
            (await monitor.SendAsync(HttpMethod.Get, "/flagz", null, Form("Flagz"))).Body.ToJsonString(),
            Is.EqualTo("""{"kind":"Flagz","apiVersion":"config.k8s.io/v1beta1","metadata":{"name":"kube-apiserver"},"""
                + """ "flags":{"event-ttl":"2h"}}""".TrimStart()));
        JsonNode status = (await monitor.SendAsync(HttpMethod.Get, "/statusz", null, Form("Statusz"))).Body;
        Assert.That((string?)status["emulationVersion"], Is.EqualTo("1.36"));
        Assert.That((await monitor.SendAsync(HttpMethod.Get, "/statusz", null, Form("Flagz"))).Code, Is.EqualTo(406));
        Assert.That((await server.Anonymous.SendAsync(HttpMethod.Get, "/flagz")).Code, Is.AnyOf(401, 403));
    }

    [Test]
    public async Task Pages_At134_AreNotServed()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(
            static options => options with { EmulatedVersion = KubernetesVersion.Oldest });
        Assert.That((await server.SendAsync(HttpMethod.Get, "/statusz")).Code, Is.EqualTo(404));
    }
}
