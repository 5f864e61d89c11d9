using System.Net.Http.Headers;
using System.Reflection;
using System.Text.Json.Nodes;
using Keelson.Etcd;
using Keelson.Rpc;

namespace Keelson.ApiServer.Tests.Authentication;

/// <summary>Goal: while the store does not respond, a token that needs it is neither accepted nor refused.</summary>
internal sealed class TokenOutageTests
{
    private const string Reviews = "/apis/authentication.k8s.io/v1/tokenreviews";

    [Test]
    public async Task Tokens_AreAnsweredWithRetry_UntilTheStoreIsBack()
    {
        const string Accounts = "/api/v1/namespaces/default/serviceaccounts";
        await using TestApiServer owner = await TestApiServer.StartAsync();
        IKeyValueStore store = DispatchProxy.Create<IKeyValueStore, UnreadableStore>();
        var outage = (UnreadableStore)store;
        outage.Inner = owner.Store;
        await using TestApiServer server = await TestApiServer.StartAsync(store: store);
        await server.SendAsync(HttpMethod.Post, Accounts, """{"metadata":{"name":"pilot"}}""");
        (_, JsonNode issued) = await server.SendAsync(HttpMethod.Post, $"{Accounts}/pilot/token", "{}");
        string legacy = LegacyTokens.Sign("gone", "pilot", "1");
        string[] tokens = [(string)issued["status"]!["token"]!, "abcdef.0123456789abcdef", legacy, "unknown"];
        string review = $$"""{"spec":{"token":"{{tokens[0]}}"} }""";

        outage.IsOn = true;
        int[] during = await Task.WhenAll(tokens.Select(token => AskAsync(server, token)));
        (int reviewed, _) = await server.SendAsync(HttpMethod.Post, Reviews, review);
        outage.IsOn = false;
        int[] after = await Task.WhenAll(tokens.Select(token => AskAsync(server, token)));
        Assert.That(during, Is.EqualTo([503, 503, 503, 401]));
        Assert.That(reviewed, Is.EqualTo(503));
        Assert.That(after, Is.EqualTo([200, 401, 401, 401]));
    }

    private static async Task<int> AskAsync(TestApiServer server, string token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "/version");
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage response = await server.Anonymous.SendAsync(request);
        return (int)response.StatusCode;
    }

    public class UnreadableStore : DispatchProxy
    {
        public IKeyValueStore Inner { get; set; } = null!;

        public bool IsOn { get; set; }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            IsOn && targetMethod!.Name == nameof(IKeyValueStore.RangeAsync)
                ? new ValueTask<RpcResult<RangeReply>>(EtcdErrors.NoLeader)
                : targetMethod!.Invoke(Inner, args);
    }
}
