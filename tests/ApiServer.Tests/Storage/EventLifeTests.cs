using System.Text;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>Goal: events expire, and nothing else does.</summary>
[Category("Long")]
public sealed class EventLifeTests
{
    private const string Events = "/api/v1/namespaces/default/events";

    [Test]
    public async Task Event_IsKeptForAnHour_AndEverythingElseForEver()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await CreateAsync(server, "a", 201);
        await server.SendAsync(
            HttpMethod.Post, "/api/v1/namespaces/default/configmaps", """{"metadata":{"name":"a"}}""");
        LeaseId lease = await ReadLeaseAsync(server, "events");
        RpcResult<LeaseReply> found = await server.Store.LeaseTimeToLiveAsync(lease, false, CancellationToken.None);
        Assert.That(found.Value!.GrantedTtlSeconds, Is.EqualTo(3660));
        Assert.That((await ReadLeaseAsync(server, "configmaps")).Value, Is.Zero);
    }

    // Both groups show the same events.
    [Test]
    public async Task Event_OfTheOtherGroup_IsKeptNoLonger()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        const string Body = """
            {"metadata":{"name":"a"},"eventTime":"2026-01-02T03:04:05.000000Z","reportingController":"k.io/test",
            "reportingInstance":"one","action":"Test","reason":"Tested","type":"Normal",
            "regarding":{"kind":"Pod","namespace":"default","name":"p"}}
            """;
        (int code, var response) =
            await server.SendAsync(HttpMethod.Post, "/apis/events.k8s.io/v1/namespaces/default/events", Body);
        Assert.That(code, Is.EqualTo(201), response.ToJsonString());
        Assert.That((await ReadLeaseAsync(server, "events")).Value, Is.Not.Zero);
    }

    [Test]
    public async Task Event_WhenItsTimeIsOver_IsGone()
    {
        await using TestApiServer server = await TestApiServer.StartAsync(
            options => options with { EventLife = TimeSpan.FromSeconds(1) });
        await CreateAsync(server, "a", 201);
        int code = 200;
        for (int tries = 0; tries < 300 && code == 200; tries++)
        {
            await Task.Delay(100);
            (code, _) = await server.SendAsync(HttpMethod.Get, $"{Events}/a");
        }

        Assert.That(code, Is.EqualTo(404));
    }

    [Test]
    public async Task Event_AfterSomebodyEndedTheLease_GetsAnotherWhenTriedAgain()
    {
        await using TestApiServer server = await TestApiServer.StartAsync();
        await CreateAsync(server, "a", 201);
        await server.Store.LeaseRevokeAsync(await ReadLeaseAsync(server, "events"), CancellationToken.None);
        await CreateAsync(server, "b", 503);
        await CreateAsync(server, "b", 201);
    }

    private static async Task CreateAsync(TestApiServer server, string name, int expected)
    {
        string body = $$"""
            {"metadata":{"name":"{{name}}"},"involvedObject":{"kind":"Pod","namespace":"default","name":"p"},
            "reason":"Tested","message":"m","type":"Normal"}
            """;
        (int code, var response) = await server.SendAsync(HttpMethod.Post, Events, body);
        Assert.That(code, Is.EqualTo(expected), response.ToJsonString());
    }

    private static async Task<LeaseId> ReadLeaseAsync(TestApiServer server, string plural)
    {
        byte[] key = Encoding.UTF8.GetBytes($"/registry/{plural}/default/a");
        RpcResult<RangeReply> read =
            await server.Store.RangeAsync(new RangeCommand(KeyBounds.Single(key)), CancellationToken.None);
        using RangeReply found = read.Value!;
        return found.Values[0].Lease;
    }
}
