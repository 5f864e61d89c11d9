using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Audit;
using Keelson.Client;
using Keelson.Client.Connections;
using Keelson.Objects.CoreV1;

namespace Keelson.Hosting.Tests.ControlPlane;

/// <summary>Goal: an object that reaches the server without JSON passes every step that other requests pass.</summary>
internal sealed class InProcessCallTests : HostFixture
{
    [Test]
    public async Task TypedWrite_IsAuthorizedAdmittedAndAuditedAsItsUser_AndLeavesItsArgument()
    {
        await File.WriteAllTextAsync($"{Root}/policy", """
            apiVersion: audit.k8s.io/v1
            kind: Policy
            rules: [{level: Request, verbs: [create], resources: [{resources: [nodes]}], omitStages: [RequestReceived]}]
            """);
        ConcurrentQueue<JsonNode> events = [];
        var audit = new AuditOptions($"{Root}/policy") { Log = line => events.Enqueue(JsonNode.Parse(line)!) };
        await using ControlPlaneHost plane = await StartAsync(
            Options with { ConfigureApiServer = api => api with { Audit = audit } });
        var node = new Node { Metadata = new() { Name = "a" }, Spec = new() { ProviderID = "sent" } };
        Node original = node.Clone();
        Task<Node> CreateAsync(string user, string group) => new ApiClient(HttpConnection.Over(
            plane.Server.CreateHandler(user, group), new Uri(plane.Server.Address), "test", Clock)).CreateAsync(node);

        await Assert.ThatAsync(
            () => CreateAsync("guest", "guests"),
            Throws.TypeOf<ApiException>().With.Message.Contains("User \"guest\" cannot create"));
        await Assert.ThatAsync(
            () => CreateAsync("system:node:b", "system:nodes"),
            Throws.TypeOf<ApiException>().With.Message.Contains("is not allowed to modify node"));
        Node created = await CreateAsync("system:node:a", "system:nodes");

        Assert.That(created.Spec.Taints, Has.Count.EqualTo(1), "admission adds it");
        Assert.That(node.DeepEquals(original), Is.True);
        await AdvanceUntilAsync(TimeSpan.Zero, () => events.Count == 3);
        Assert.That(
            events.Select(static next => $"{next["user"]!["username"]} {next["responseStatus"]!["code"]} "
                + next["requestObject"]?["spec"]!["providerID"]),
            Is.EquivalentTo(["guest 403 ", "system:node:b 403 sent", "system:node:a 201 sent"]));
    }
}
