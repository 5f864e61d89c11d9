using System.Text;
using System.Text.Json.Nodes;
using Keelson.Compatibility.Processes;
using Keelson.Etcd;
using Keelson.Etcd.Client;
using Keelson.Rpc;

namespace Keelson.Compatibility.Kubectl;

/// <summary>
/// Goal: the API server can replace kube-apiserver over its etcd, and kube-apiserver could take over again.
/// </summary>
[Category("System")]
public sealed class TakeoverTests
{
    private static readonly string[] Others =
        ["/registry/masterleases/", "/registry/ranges/", "/registry/apiregistration.k8s.io/", "/registry/example.com/"];

    private EtcdProcess _etcd = null!;
    private EtcdChannel _channel = null!;
    private EtcdClient _store = null!;
    private ApiServerProcess _server = null!;

    [OneTimeSetUp]
    public async Task TakeOver()
    {
        _etcd = EtcdProcess.StartNew();
        _channel = new EtcdChannel(new EtcdChannelOptions { Endpoints = [new Uri(_etcd.ClientUrl)] });
        _store = new EtcdClient(_channel);
        foreach ((string key, byte[] value) in RegistrySample.ReadAll())
        {
            RpcResult<PutReply> put =
                await _store.PutAsync(new PutCommand(Encoding.UTF8.GetBytes(key), value), CancellationToken.None);
            Assert.That(put.IsOK, Is.True, key);
        }

        _server = ApiServerProcess.StartOver(_etcd.ClientUrl);
        _server.WaitUntilReady();
    }

    [OneTimeTearDown]
    public void Stop()
    {
        _server?.Dispose();
        _channel?.Dispose();
        _etcd?.Dispose();
    }

    [Test]
    public void Objects_AreListedFromWhereTheyLie() => Assert.That(
        _server.Kubectl(
            "get", "nodes,services,endpoints,replicationcontrollers,pods,deployments,ingresses,leases", "-o", "name"),
        Is.EqualTo(
            """
            node/quarterdeck
            service/kubernetes
            endpoints/kubernetes
            replicationcontroller/skiff
            pod/ann
            deployment.apps/beagle
            ingress.networking.k8s.io/gate
            lease.coordination.k8s.io/pilot

            """));

    [TestCase("namespace", "default", ".metadata.uid", "0f6b7a52-0000-4000-8000-000000000001",
        Description = "the namespaces that a server makes at its start are made once")]
    [TestCase("service", "kubernetes", ".spec.clusterIP", "10.96.0.1")]
    [TestCase("hpa", "beagle", ".spec.metrics[0].resource.target.averageUtilization", "50",
        Description = "written long ago, in a version that is older than the stored one is today")]
    public void Object_IsAsItWas(string kind, string name, string field, string value) =>
        Assert.That(_server.Kubectl("get", kind, name, "-o", $"jsonpath={{{field}}}"), Is.EqualTo($"{value}\n"));

    [TestCase("node", "quarterdeck", "/registry/minions/quarterdeck", "v1")]
    [TestCase("service", "kubernetes", "/registry/services/specs/default/kubernetes", "v1")]
    [TestCase("endpoints", "kubernetes", "/registry/services/endpoints/default/kubernetes", "v1")]
    [TestCase("replicationcontroller", "skiff", "/registry/controllers/default/skiff", "v1")]
    [TestCase("pod", "ann", "/registry/pods/default/ann", "v1")]
    [TestCase("deployment", "beagle", "/registry/deployments/default/beagle", "apps/v1")]
    [TestCase("ingress", "gate", "/registry/ingress/default/gate", "networking.k8s.io/v1")]
    public async Task Object_WatchedAndChanged_StaysWhereKubeApiserverFindsIt(
        string kind, string name, string key, string version)
    {
        using RunningCommand watch = _server.Start("get", kind, name, "-w", "-o", "jsonpath={.metadata.labels.deck}\n");
        watch.WaitForOutput(1);
        _server.Kubectl("label", kind, name, "deck=upper");
        watch.WaitForOutput("upper\n");

        JsonObject stored = ReadAsKubeApiserver(await ReadAsync(key));
        Assert.That(
            ((string?)stored["apiVersion"], (string?)stored["metadata"]!["name"]), Is.EqualTo((version, name)));
        Assert.That((string?)stored["metadata"]!["creationTimestamp"], Is.EqualTo("2023-11-14T22:13:20Z"));
        Assert.That((string?)stored["metadata"]!["labels"]!["deck"], Is.EqualTo("upper"));
    }

    [Test]
    public async Task Keys_ThatOthersKeep_AreLeftAlone()
    {
        RegistrySample[] theirs =
            [.. RegistrySample.ReadAll().Where(static sample => Others.Any(sample.Key.StartsWith))];
        Assert.That(theirs, Has.Length.EqualTo(5));
        foreach (RegistrySample candidate in theirs)
        {
            Assert.That(await ReadAsync(candidate.Key), Is.EqualTo(candidate.Value), candidate.Key);
        }
    }

    /// <summary>
    /// kube-apiserver's decoder accepts protobuf, and JSON that begins with a brace and names its kind. It ignores
    /// unknown fields (apimachinery, pkg/runtime/serializer/recognizer and serializer/json; apiserver,
    /// pkg/server/storage/storage_codec.go).
    /// </summary>
    private static JsonObject ReadAsKubeApiserver(byte[] value)
    {
        Assert.That((char)value[0], Is.EqualTo('{'));
        JsonObject stored = JsonNode.Parse(value)!.AsObject();
        Assert.That((string?)stored["kind"], Is.Not.Empty);
        // Only the store knows the version.
        Assert.That(stored["metadata"]!["resourceVersion"], Is.Null);
        return stored;
    }

    private async Task<byte[]> ReadAsync(string key)
    {
        RpcResult<RangeReply> read = await _store.RangeAsync(
            new RangeCommand(KeyBounds.Single(Encoding.UTF8.GetBytes(key))), CancellationToken.None);
        using RangeReply found = read.Value!;
        Assert.That(found.Values, Has.Count.EqualTo(1), key);
        return found.Values[0].Value.ToArray();
    }
}
