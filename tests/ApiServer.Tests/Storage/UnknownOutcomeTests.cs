using System.Net;
using System.Reflection;
using System.Text;
using Keelson.Etcd;
using Keelson.Rpc;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Storage;

/// <summary>
/// Goal: clients automatically retry errors with a Retry-After header, so errors of requests that may have taken effect
/// do not have one.
/// </summary>
internal sealed class UnknownOutcomeTests
{
    private const string ConfigMaps = "/api/v1/namespaces/default/configmaps";
    private const string Pods = "/api/v1/namespaces/default/pods";

    private string _directory = null!;
    private StoreNode _embedded = null!;
    private LosingStore _store = null!;
    private TestApiServer _server = null!;

    [OneTimeSetUp]
    public async Task StartServer()
    {
        _directory = Directory.CreateTempSubdirectory("keelson-outcome-").FullName;
        _embedded = await TestApiServer.StartStoreAsync(_directory);
        IKeyValueStore store = LosingStore.Over(_embedded.KeyValues!);
        _store = (LosingStore)store;
        _server = await TestApiServer.StartAsync(store: store);
    }

    [OneTimeTearDown]
    public async Task StopServer()
    {
        await _server.DisposeAsync();
        await _embedded.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    [Test]
    public async Task Write_WhoseOutcomeIsUnknown_InvitesNoRepetition(
        [Values("POST " + ConfigMaps, "PUT " + ConfigMaps + "/one", "PATCH " + ConfigMaps + "/one",
            "DELETE " + ConfigMaps + "/one", "DELETE " + ConfigMaps, "POST " + Pods + "/one/eviction")]
        string request,
        [Values(0, 1)] int writesBefore)
    {
        const string Pod = """{"metadata":{"name":"one"},"spec":{"containers":[{"name":"c","image":"i"}]}}""";
        _store.Lost = int.MaxValue;
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"one"}}""");
        await _server.SendAsync(HttpMethod.Post, ConfigMaps, """{"metadata":{"name":"two"}}""");
        await _server.SendAsync(HttpMethod.Post, Pods, Pod);

        _store.Lost = writesBefore;
        using HttpResponseMessage response = await SendAsync(request);
        bool isLost = _store.Lost < 0;
        _store.Lost = int.MaxValue;
        Assert.That(response.StatusCode, isLost
            ? Is.EqualTo(HttpStatusCode.InternalServerError)
            : Is.EqualTo(HttpStatusCode.OK).Or.EqualTo(HttpStatusCode.Created));
        Assert.That(response.Headers.RetryAfter, Is.Null);
    }

    [Test]
    public async Task Write_ThatTheStoreDidNotTake_MayBeRepeated()
    {
        _store.Refusal = EtcdErrors.TooManyRequests;
        using HttpResponseMessage response = await SendAsync($"POST {ConfigMaps}");
        _store.Refusal = null;
        Assert.That((response.StatusCode, response.Headers.RetryAfter?.ToString()), Is.EqualTo(
            (HttpStatusCode.ServiceUnavailable, "1")));
    }

    private async Task<HttpResponseMessage> SendAsync(string request)
    {
        string[] parts = request.Split(' ');
        using var message = new HttpRequestMessage(new HttpMethod(parts[0]), parts[1]);
        string name = parts[0] == "POST" && parts[1] == ConfigMaps ? Guid.NewGuid().ToString() : "one";
        string type = parts[0] == "PATCH" ? "application/merge-patch+json" : "application/json";
        string body = $$$"""{"metadata":{"name":"{{{name}}}","labels":{"a":"{{{Guid.NewGuid()}}}"}} }""";
        message.Content = parts[0] == "DELETE" ? null : new StringContent(body, Encoding.UTF8, type);
        return await _server.Admin.SendAsync(message);
    }

    /// <summary>A store that carries out writes but loses the responses.</summary>
    public class LosingStore : DispatchProxy
    {
        private IKeyValueStore _store = null!;

        /// <summary>Number of writes that are answered normally.</summary>
        public int Lost { get; set; } = int.MaxValue;

        /// <summary>Refuses writes with this status; null to carry them out.</summary>
        public RpcStatus? Refusal { get; set; }

        public static IKeyValueStore Over(IKeyValueStore store)
        {
            IKeyValueStore proxy = Create<IKeyValueStore, LosingStore>();
            ((LosingStore)proxy)._store = store;
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
            args is [TxnCommand { Success: [not TxnOperation.Range, ..] } write, CancellationToken end]
                ? new ValueTask<RpcResult<TxnReply>>(WriteAsync(write, end))
                : targetMethod!.Invoke(_store, args);

        private async Task<RpcResult<TxnReply>> WriteAsync(TxnCommand write, CancellationToken cancellation)
        {
            if (Refusal is { } refusal)
            {
                return refusal;
            }

            RpcResult<TxnReply> result = await _store.TxnAsync(write, cancellation);
            return Lost == int.MaxValue || --Lost >= 0 ? result : EtcdErrors.RequestTimedOut;
        }
    }
}
