using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Storage;
using Keelson.ApiServer.Tests;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Rpc;

namespace Keelson.Compatibility.Storage;

/// <summary>Goal: every field of every kind that kube-apiserver has stored is read from its etcd.</summary>
[Category("System")]
public sealed class UpstreamSampleTests
{
    private const string Name = "nameValue";
    private const string Namespace = "namespaceValue";

    private StoreUnderTest? _store;
    private TestApiServer? _server;

    /// <summary>The kinds to test.</summary>
    private static IEnumerable<KindDescription> Kinds => KindTable.Create(TimeProvider.System).All
        .Where(static kind => kind.ViewOf("") is null && kind.Description.Verbs.Count == 0)
        .Select(static kind => kind.Description);

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _store = new StoreUnderTest(StoreUnderTest.Etcd);
        _server = await TestApiServer.StartAsync(store: _store.Client);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _store?.Dispose();
    }

    [TestCaseSource(nameof(Kinds))]
    public async Task Sample_InEtcd_IsListedAsItWasWritten(KindDescription kind)
    {
        (byte[] Json, byte[] Protobuf) sample = UpstreamSamples.Require(kind.Group, kind.Version, kind.Name);
        byte[] key = ObjectKeys.Of(kind, Namespace, Name);
        RpcResult<PutReply> put =
            await _store!.Client!.PutAsync(new PutCommand(key, sample.Protobuf), CancellationToken.None);
        // The server itself soon writes the status of some kinds, such as FlowSchemas.
        string version = $"resourceVersionMatch=Exact&resourceVersion={put.Value!.Header.Revision}";
        string group = kind.Group.Length == 0 ? "/api" : $"/apis/{kind.Group}";
        (int code, JsonNode list) = await _server!.SendAsync(
            HttpMethod.Get, $"{group}/{kind.Version}/{kind.Plural}?fieldSelector=metadata.name%3D{Name}&{version}");
        Assert.That(code, Is.EqualTo(200), list.ToJsonString());
        var written = (KubernetesObject)ObjectJson.Read(kind, sample.Json);
        ObjectDefaults.Apply(written);
        JsonObject expected = JsonNode.Parse(StorageCodec.Encode(written).Span)!.AsObject();
        foreach (string own in new[] { "shape", "kind", "apiVersion" })
        {
            expected.Remove(own);
        }

        JsonNode found = list["items"]!.AsArray().Single()!;
        found["metadata"]!.AsObject().Remove("resourceVersion");
        Assert.That(found.ToJsonString(), Is.EqualTo(expected.ToJsonString()));
    }
}
