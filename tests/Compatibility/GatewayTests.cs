using System.Net;
using System.Net.WebSockets;
using System.Text;
using System.Text.Json.Nodes;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// The JSON gateway beside etcd's: the same requests in the same order get the same status and the same content, apart
/// from what differs between two clusters.
/// </summary>
[Category("System")]
public sealed class GatewayTests
{
    private static readonly (string Path, string Body)[] Script =
    [
        ("/v3/kv/put", """{"key":"Zm9v","value":"YmFy"}"""),
        ("/v3/kv/put", """{"key":"Zm9v","value":"YmFyMg","prev_kv":true,"lease":null}"""),
        ("/v3/kv/put", """{"key":"YS1f","value":"_-8="}"""),
        ("/v3beta/kv/range", """{"key":"Zm9v"}"""),
        ("/v3/kv/range", """{"key":"YQ==","rangeEnd":"Zw==","limit":"1e0","sort_order":"DESCEND","unknown":[1]}"""),
        ("/v3/kv/range", """{"key":"YQ==","range_end":"Zw==","limit":1.0,"sort_order":2,"count_only":false}"""),
        ("/v3/kv/range", """  {"key":"Zm9v"}  trailing"""),
        ("/v3/kv/range", ""),
        ("/v3/kv/range", "{}"),
        ("/v3/kv/range", """{"key":"Zm9v","revision":"100"}"""),
        ("/v3/kv/range", """{"key":5}"""),
        ("/v3/kv/range", """{"key":"Zg==","limit":"x"}"""),
        ("/v3/kv/range", """{"key":"Zg==","limit":"1.5"}"""),
        ("/v3/kv/range", """{"key":"Zg==","sort_order":"SIDEWAYS"}"""),
        ("/v3/kv/range", """{"key":"Zg==","serializable":"true"}"""),
        ("/v3/kv/range", """{"key":"""),
        ("/v3/kv/range", "[]"),
        ("/v3/kv/txn", """
            {"compare":[{"target":"VERSION","result":"GREATER","key":"Zm9v","version":"0"}],
             "success":[{"requestPut":{"key":"YQ==","value":"MQ=="}},{"request_range":{"key":"Zm9v"}}],
             "failure":[{"request_delete_range":{"key":"Zm9v"}}]}
            """),
        ("/v3/kv/txn", """{"compare":[{"target":"MOD","key":"bm8=","mod_revision":0}],"success":[]}"""),
        ("/v3/kv/txn", """{"success":[{"requestPut":{"key":"YQ=="},"requestRange":{"key":"YQ=="}}]}"""),
        ("/v3/kv/txn", """{"success":[{"requestPut":{"key":"YQ=="},"requestRange":null}]}"""),
        ("/v3/kv/txn", """{"compare":[{"target":"MOD","key":"bm8=","version":1,"mod_revision":0}]}"""),
        ("/v3/kv/put", """{"key":"Yg==","value":"MQ==","value":"Mg=="}"""),
        ("/v3/kv/put", """{"key":"Yg==","value":null,"value":"Mg=="}"""),
        ("/v3/kv/range", """{"key":"YQ==","sortOrder":"DESCEND","sort_order":"ASCEND"}"""),
        ("/v3/kv/range", """{"key":"YQ==","unknown":1,"unknown":2}"""),
        ("/v3/lease/grant", """{"TTL":"600","ID":"77"}"""),
        ("/v3/kv/put", """{"key":"bGVhc2U=","lease":77}"""),
        ("/v3/lease/keepalive", """{"ID":77} {"ID":78}"""),
        ("/v3/kv/lease/timetolive", """{"ID":78,"keys":true}"""),
        ("/v3/lease/leases", "{}"),
        ("/v3/lease/revoke", """{"ID":"77"}"""),
        ("/v3/kv/lease/revoke", """{"ID":"77"}"""),
        ("/v3/cluster/member/list", "{}"),
        ("/v3/maintenance/status", "{}"),
        ("/v3/maintenance/alarm", "{}"),
        ("/v3/maintenance/hashkv", "{}"),
        ("/v3/kv/deleterange", """{"key":"Zm9v","prev_kv":true}"""),
        ("/v3/kv/compaction", """{"revision":"4"}"""),
        ("/v3/kv/compaction", """{"revision":"4"}"""),
        ("/v3/nothing", "{}"),
        ("/v3/", "{}"),
    ];

    [Test]
    public async Task Script_OfJsonCalls_IsAnsweredAsByRealEtcd()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        using (Assert.EnterMultipleScope())
        {
            foreach ((string path, string body) in Script)
            {
                string expected = await GatewayClient.PostAsync(etcd.Endpoint, path, body);
                string actual = await GatewayClient.PostAsync(store.Endpoint, path, body);
                Assert.That(actual, Is.EqualTo(expected), $"{path} {body}");
            }

            Assert.That(await GetStatusAsync(store), Is.EqualTo(await GetStatusAsync(etcd)), "GET");
        }
    }

    [Test]
    public async Task MoveLeader_ToTheLeaderItself_IsAnsweredAsByRealEtcd()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        Assert.That(await MoveToItselfAsync(store), Is.EqualTo(await MoveToItselfAsync(etcd)));
    }

    [Test]
    public async Task Watch_OverHttp_StreamsTheSameLines()
    {
        using EtcdProcess etcd = EtcdProcess.StartNew();
        using StoreProcess store = StoreProcess.StartNew();
        List<string> expected = await WatchAsync(etcd.Endpoint);
        Assert.That(await WatchAsync(store.Endpoint), Is.EqualTo(expected));
        Assert.That(expected, Has.Count.EqualTo(4));
        expected = await WatchOverSocketAsync(etcd.Endpoint);
        Assert.That(await WatchOverSocketAsync(store.Endpoint), Is.EqualTo(expected));
        Assert.That(expected, Has.Count.EqualTo(4));
    }

    private static async Task<string> MoveToItselfAsync(EtcdApiProcess server)
    {
        JsonNode status = JsonNode.Parse(server.Etcdctl("endpoint", "status", "-w", "json").RequireSuccess())!;
        string leader = status[0]!["Status"]!["leader"]!.ToJsonString();
        return await GatewayClient.PostAsync(
            server.Endpoint, "/v3/maintenance/transfer-leadership", $$"""{"targetID":"{{leader}}"}""");
    }

    /// <summary>Two watches on one socket, of which one is cancelled.</summary>
    private static async Task<List<string>> WatchOverSocketAsync(string endpoint)
    {
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{endpoint}/v3/watch"), CancellationToken.None);
        string[] requests =
        [
            """{"create_request":{"key":"YQ=="}}""", """{"create_request":{"key":"Yg==","watch_id":"7"}}""",
            """{"cancel_request":{"watch_id":"7"}}""",
        ];
        List<string> messages = [];
        foreach (string request in requests)
        {
            await socket.SendAsync(
                Encoding.UTF8.GetBytes(request), WebSocketMessageType.Text, endOfMessage: true, CancellationToken.None);
            messages.Add(await GatewayClient.ReadAsync(socket));
        }

        await GatewayClient.PostAsync(endpoint, "/v3/kv/put", """{"key":"YQ==","value":"MQ=="}""");
        messages.Add(await GatewayClient.ReadAsync(socket));
        return messages;
    }

    private static async Task<HttpStatusCode> GetStatusAsync(EtcdApiProcess server)
    {
        var address = new Uri($"http://{server.Endpoint}/v3/kv/range");
        using HttpResponseMessage response = await GatewayClient.Http.GetAsync(address);
        return response.StatusCode;
    }

    /// <summary>A watch from the past, two puts while it runs, and its end when the store forgets its start.</summary>
    private static async Task<List<string>> WatchAsync(string endpoint)
    {
        await GatewayClient.PostAsync(endpoint, "/v3/kv/put", """{"key":"Zm9v","value":"MQ=="}""");
        using HttpRequestMessage request = GatewayClient.Request(
            endpoint, "/v3/watch", """{"create_request":{"key":"Zm9v","start_revision":"2","filters":["NODELETE"]}}""");
        using HttpResponseMessage response =
            await GatewayClient.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        var lines = new List<string> { await GatewayClient.ReadAsync(reader), await GatewayClient.ReadAsync(reader) };
        await GatewayClient.PostAsync(endpoint, "/v3/kv/put", """{"key":"Zm9v","value":"Mg=="}""");
        lines.Add(await GatewayClient.ReadAsync(reader));
        await GatewayClient.PostAsync(endpoint, "/v3/kv/deleterange", """{"key":"Zm9v"}""");
        await GatewayClient.PostAsync(endpoint, "/v3/kv/put", """{"key":"Zm9v","value":"Mw=="}""");
        lines.Add(await GatewayClient.ReadAsync(reader));
        return lines;
    }
}
