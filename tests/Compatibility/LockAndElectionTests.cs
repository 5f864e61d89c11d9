using System.Collections.Concurrent;
using System.Text;
using Keelson.Base.Tasks;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility;

/// <summary>
/// The services Lock and Election beside etcd's, over the JSON gateway. Leases are chosen, so that keys are equal.
/// </summary>
public sealed class LockAndElectionTests
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private EtcdProcess _etcd = null!;
    private StoreProcess _store = null!;

    [OneTimeSetUp]
    public void Start()
    {
        _etcd = EtcdProcess.StartNew();
        _store = StoreProcess.StartNew();
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _etcd?.Dispose();
        _store?.Dispose();
    }

    [Test]
    public Task Lock_SecondCaller_WaitsForTheFirst() => CompareAsync(async call =>
    {
        await GrantAsync(call, 17, 18);
        await call("lock/lock", $$"""{"name":"{{Base64("l")}}","lease":17}""");
        await call("lock/lock", $$"""{"name":"{{Base64("l")}}","lease":17}""");
        Task<string> second = call("lock/lock", $$"""{"name":"{{Base64("l")}}","lease":18}""");
        await WaitForKeyAsync(await call("", ""), "l/12");
        await second.WaitAtMost(Moment, TimeProvider.System);
        Assert.That(second.IsCompleted, Is.False, "the lock is taken");
        await call("lock/unlock", $$"""{"key":"{{Base64("l/11")}}"}""");
        await second;
        await call("lock/unlock", $$"""{"key":"{{Base64("l/12")}}"}""");
        await call("lock/lock", $$"""{"name":"{{Base64("l")}}","lease":99}""");
        await call("kv/range", $$"""{"key":"{{Base64("l")}}","range_end":"{{Base64("m")}}"}""");
    });

    [Test]
    public Task Lock_ClientLeavesWhileItWaits_KeepsNobodyWaiting() => CompareAsync(async call =>
    {
        await GrantAsync(call, 27, 28, 29);
        await call("lock/lock", $$"""{"name":"{{Base64("g")}}","lease":27}""");
        string endpoint = await call("", "");
        using CancellationTokenSource leaving = new();
        using HttpRequestMessage request =
            GatewayClient.Request(endpoint, "/v3/lock/lock", $$"""{"name":"{{Base64("g")}}","lease":28}""");
        Task waiting = GatewayClient.Http.SendAsync(request, leaving.Token);
        await WaitForKeyAsync(endpoint, "g/1c");
        await leaving.CancelAsync();
        await Assert.ThatAsync(() => waiting, Throws.InstanceOf<OperationCanceledException>());
        await WaitForKeyAsync(endpoint, "g/1c", exists: false);

        Task<string> third = call("lock/lock", $$"""{"name":"{{Base64("g")}}","lease":29}""");
        await WaitForKeyAsync(endpoint, "g/1d");
        await call("lock/unlock", $$"""{"key":"{{Base64("g/1b")}}"}""");
        await third;
    });

    [Test]
    public Task Election_FromCampaignToResignation_IsAnsweredAsByRealEtcd() => CompareAsync(async call =>
    {
        await GrantAsync(call, 37, 38);
        string name = Base64("e");
        await call("election/leader", $$"""{"name":"{{name}}"}""");
        await call("election/proclaim", """{"value":"eA=="}""");
        await call("election/resign", "{}");
        string key = (await call("election/campaign", Candidacy(name, 37, "one")))
            .Split("\"leader\":")[1].TrimEnd('}') + "}";
        await call("election/leader", $$"""{"name":"{{name}}"}""");
        await call("election/campaign", Candidacy(name, 37, "two"));
        await call("election/proclaim", $$"""{"leader":{{key}},"value":"{{Base64("three")}}"}""");
        await call("election/leader", $$"""{"name":"{{name}}"}""");
        Task<string> next = call("election/campaign", Candidacy(name, 38, "four"));
        await WaitForKeyAsync(await call("", ""), "e/26");
        await call("election/resign", $$"""{"leader":{{key}}}""");
        await next;
        await call("election/proclaim", $$"""{"leader":{{key}},"value":"{{Base64("late")}}"}""");
        await call("election/leader", $$"""{"name":"{{name}}"}""");
    });

    [Test]
    public async Task Observe_ThreeLeaders_TellsOfEach()
    {
        List<string> expected = await ObserveAsync(_etcd.Endpoint);
        Assert.That(await ObserveAsync(_store.Endpoint), Is.EqualTo(expected));
    }

    private static async Task<List<string>> ObserveAsync(string endpoint)
    {
        await GrantAsync((path, body) => GatewayClient.PostAsync(endpoint, $"/v3/{path}", body), 47, 48);
        string name = Base64("o");
        using HttpRequestMessage request =
            GatewayClient.Request(endpoint, "/v3/election/observe", $$"""{"name":"{{name}}"}""");
        Task<HttpResponseMessage> sending =
            GatewayClient.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        await Task.Delay(Moment);
        List<string> lines = [];
        StreamReader? reader = null;
        foreach ((int lease, string value) in new[] { (47, "one"), (47, "two"), (48, "three") })
        {
            Task<string> campaign = GatewayClient.PostAsync(
                endpoint, "/v3/election/campaign", Candidacy(name, lease, value));
            if (lease == 48)
            {
                await WaitForKeyAsync(endpoint, "o/30");
                await GatewayClient.PostAsync(endpoint, "/v3/lease/revoke", """{"ID":47}""");
            }

            await campaign;
            reader ??= new StreamReader(await (await sending).Content.ReadAsStreamAsync());
            lines.Add(await GatewayClient.ReadAsync(reader));
        }

        reader!.Dispose();
        return lines;
    }

    /// <summary>
    /// A call that waits shows only by its key, which ends in its lease in hexadecimal. Responses contain revisions, so
    /// both servers must get all writes in the same order.
    /// </summary>
    private static async Task WaitForKeyAsync(string endpoint, string key, bool exists = true)
    {
        using CancellationTokenSource timeout = new(Patience);
        string range = $$"""{"key":"{{Base64(key)}}"}""";
        while ((await GatewayClient.PostAsync(endpoint, "/v3/kv/range", range))
            .Contains("\"kvs\":[{", StringComparison.Ordinal) != exists)
        {
            await Task.Delay(10, timeout.Token);
        }
    }

    private static async Task GrantAsync(Func<string, string, Task<string>> call, params int[] leases)
    {
        foreach (int lease in leases)
        {
            await call("lease/grant", $$"""{"ID":{{lease}},"TTL":600}""");
        }
    }

    /// <summary>
    /// Runs a script on both servers. The responses must be the same; an empty path asks for the address.
    /// </summary>
    private async Task CompareAsync(Func<Func<string, string, Task<string>>, Task> script)
    {
        List<string> expected = await RunAsync(_etcd.Endpoint, script);
        Assert.That(await RunAsync(_store.Endpoint, script), Is.EqualTo(expected));
    }

    private static async Task<List<string>> RunAsync(
        string endpoint, Func<Func<string, string, Task<string>>, Task> script)
    {
        var responses = new ConcurrentDictionary<int, string>();
        int calls = 0;
        await script(async (path, body) =>
        {
            if (path.Length == 0)
            {
                return endpoint;
            }

            // Calls that wait end beside others.
            int number = calls++;
            string response = await GatewayClient.PostAsync(endpoint, $"/v3/{path}", body);
            responses[number] = $"{path} {body}: {response}";
            return response;
        });
        return [.. responses.OrderBy(static response => response.Key).Select(static response => response.Value)];
    }

    private static string Candidacy(string name, int lease, string value) =>
        $$"""{"name":"{{name}}","lease":{{lease}},"value":"{{Base64(value)}}"}""";

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
