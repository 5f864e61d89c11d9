using System.Reflection;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.WatchCache;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Tests.Handlers;

/// <summary>Goal: a watch without a version begins between its request and the headers of its response.</summary>
internal sealed class WatchStartTests
{
    private const string Maps = "/api/v1/namespaces/default/configmaps";
    private const string Watch = $"{Maps}?watch=1&timeoutSeconds=20";

    [Test]
    public async Task Write_AfterTheHeaders_HasItsOwnEvent()
    {
        await using TestApiServer owner = await TestApiServer.StartAsync();
        IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, LateLists>();
        ((LateLists)store).Store = owner.Store;
        await using TestApiServer server = await TestApiServer.StartAsync(store: store);
        await CreateAsync(server, "a");
        using var events = new StreamReader(await server.Admin.GetStreamAsync(Watch));
        await server.SendAsync(HttpMethod.Delete, $"{Maps}/a", "{}");
        Assert.That($"{await NextAsync(events)}, {await NextAsync(events)}", Is.EqualTo("ADDED a, DELETED a"));
    }

    [Test]
    public async Task Write_BeforeTheRequest_IsLeftOutAlsoIfTheWatchCacheLags()
    {
        await using TestApiServer owner = await TestApiServer.StartAsync();
        IKeyValueStore store = InterruptedStore.Over(owner.Store);
        await using TestApiServer server = await TestApiServer.StartAsync(store: store);
        await CreateAsync(owner, "earlier");
        using var events = new StreamReader(
            await server.Admin.GetStreamAsync($"{Watch}&sendInitialEvents=false&resourceVersionMatch=NotOlderThan"));
        await CreateAsync(owner, "later");
        ((InterruptedStore)store).Interrupt(EtcdErrors.NoLeader);
        Assert.That(await NextAsync(events), Is.EqualTo("ADDED later"));
    }

    private static Task CreateAsync(TestApiServer server, string name) =>
        server.SendAsync(HttpMethod.Post, Maps, $$"""{"metadata":{"name":"{{name}}"} }""");

    private static async Task<string> NextAsync(StreamReader events) =>
        JsonNode.Parse(await events.ReadLineAsync() ?? "null") is { } next
            ? $"{next["type"]} {next["object"]!["metadata"]!["name"]}"
            : "the end";

    /// <summary>Lets writes overtake a list of ConfigMaps.</summary>
    public class LateLists : DispatchProxy
    {
        public IKeyValueStore Store { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            args is [RangeCommand range, _] && range.Keys.Key.Span.SequenceEqual("/registry/configmaps/default/"u8)
                ? new ValueTask<RpcResult<RangeReply>>(ReadLaterAsync(range))
                : targetMethod!.Invoke(Store, args);

        private async Task<RpcResult<RangeReply>> ReadLaterAsync(RangeCommand range)
        {
            await Task.Delay(300);
            return await Store.RangeAsync(range, CancellationToken.None);
        }
    }
}
