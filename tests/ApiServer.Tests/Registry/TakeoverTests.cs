using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry;
using Keelson.ApiServer.Registry.Resources;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.StoreServer;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: what kube-apiserver has stored loses no field, unless the cluster's owner says so.</summary>
public sealed class TakeoverTests
{
    private const string Key = "/registry/pods/default/web";
    private const string Web = "/api/v1/namespaces/default/pods/web";
    private const string Image = """ "volumes":[{"name":"model","image":{"reference":"weights:1"}}] """;
    private const string Gated = """ "volumes":[{"name":"v","projected":{"sources":[{"clusterTrustBundle":{}}]}}] """;

    private static readonly ServedKinds Kinds = KindTable.Create(TimeProvider.System);

    private static IEnumerable<KindDescription> StoredKinds => Kinds.All
        .Where(static kind => kind.ViewOf("") is null && kind.Description.Verbs.Count == 0)
        .Select(static kind => kind.Description)
        .Where(static kind => kind.Since <= KubernetesVersion.Oldest);

    [TestCase(""" "hostname":"a" """, 34, null, null)]
    [TestCase(Image, 34, "spec.volumes", 35)]
    [TestCase(Image, 35, null, null)]
    [TestCase(""" "hostnameOverride":"a" """, 34, "spec.hostnameOverride", 35)]
    [TestCase(""" "initContainers":[{"restartPolicy":"Never"}] """, 34, "spec.initContainers[0].restartPolicy", 35)]
    [TestCase(Gated, 36, "spec.volumes[0].projected.sources[0].clusterTrustBundle", null)]
    public void KnownField_ThatAWriteDrops_IsFound(string spec, int served, string? path, int? needed)
    {
        foreach (byte[] stored in (byte[][])[PodWith(spec), AsProtobuf(PodWith(spec))])
        {
            LostFields? lost = Kinds.Find(Pod.Definition).Codec.FindLostFields(stored, new(served));
            Assert.That((lost?.Paths.Single(), lost?.Needed?.Minor), Is.EqualTo((path, needed)));
        }
    }

    [Test]
    public void UnknownField_IsFound()
    {
        StorageCodec codec = Kinds.Find(Pod.Definition).Codec;
        Assert.That($"{codec.FindLostFields(PodWith(""" "later":false """), new(36))}", Is.EqualTo("spec.later"));

        // The pod has a volume whose inline source has the field 99, and an empty clusterName as before 1.25.
        byte[] pod = [.. Field(1, Field(15, [])), .. Field(2, Field(1, Field(2, Field(99, []))))];
        Assert.That(
            $"{codec.FindLostFields([.. "k8s\0"u8, .. Field(2, pod)], new(36))}",
            Is.EqualTo("spec.volumes.(protobuf field 99)"));
    }

    /// <summary>The value is that of the last field on the way, and each before it is a message.</summary>
    [TestCase("NetworkPolicy", "3", "", false)]
    [TestCase("NetworkPolicy", "3.1.1", "Accepted", false)]
    [TestCase("NetworkPolicy", "4", "", true)]
    [TestCase("Service", "2.15", "IPv4", false)]
    [TestCase("Service", "2.16", "*", false)]
    [TestCase("PersistentVolumeClaim", "3.6", "", false)]
    [TestCase("Pod", "1.16", "", false)]
    [TestCase("Pod", "2.39.2.1", "claim", false)]
    [TestCase("Deployment", "2.3.2.1.2.29.2", "", false)]
    [TestCase("Event", "11.3", "", false)]
    [TestCase("Node", "2.6.1", "", false)]
    [TestCase("CSINode", "3", "", false)]
    [TestCase("CSINode", "3.1", "data", true)]
    public void UnknownProtobufField_IsNoLoss_IfRemovedOrNeverSet(string kind, string way, string value, bool isLost)
    {
        byte[] message = Encoding.UTF8.GetBytes(value);
        foreach (string number in Enumerable.Reverse(way.Split('.')))
        {
            message = Field(int.Parse(number, System.Globalization.CultureInfo.InvariantCulture), message);
        }

        KindDescription description = StoredKinds.First(each => each.Name == kind);
        Assert.That(LostFields.Find(description, message, isProtobuf: true, new(34)) is not null, Is.EqualTo(isLost));
    }

    [TestCase("NetworkPolicy", """{"status":{"conditions":[{}]},"metadata":{"clusterName":""}}""", "")]
    [TestCase("NetworkPolicy", """{"later":null,"spec":{"status":{}}}""", "spec.status")]
    [TestCase("Pod", """{"spec":{"resourceClaims":[{"source":{},"later":0}]}}""", "spec.resourceClaims[0].later")]
    [TestCase("Pod", """{"spec":{"volumes":[{"ephemeral":{"readOnly":true}}]}}""", "")]
    [TestCase("CSINode", """{"status":{}}""", "")]
    [TestCase("CSINode", """{"status":{"a":1}}""", "status")]
    public void UnknownJsonField_IsNoLoss_IfRemovedOrNeverSet(string kind, string json, string lost)
    {
        KindDescription description = StoredKinds.First(each => each.Name == kind);
        Assert.That(
            $"{LostFields.Find(description, Encoding.UTF8.GetBytes(json), isProtobuf: false, new(36))}",
            Is.EqualTo(lost));
    }

    [Test]
    public void Definition_InItsStoredVersion_LosesNothing() => Assert.That(
        Kinds.Find(Objects.ApiextensionsV1.CustomResourceDefinition.Definition).Codec.FindLostFields(
            """
            {"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1","metadata":{"name":"a.b.c"},
             "spec":{"group":"b.c","version":"v1","validation":{"openAPIV3Schema":{"type":"object"}},
              "subresources":{"status":{}},"selectableFields":[{"jsonPath":".a"}],
              "versions":[{"name":"v1"},{"name":"v2"}],"additionalPrinterColumns":[{"name":"A","JSONPath":".a"}],
              "conversion":{"strategy":"Webhook","webhookClientConfig":{},"conversionReviewVersions":["v1"]}}}
            """u8,
            new(34)),
        Is.Null);

    /// <summary>A field that is wrongly taken for unknown would stop every takeover.</summary>
    [TestCaseSource(nameof(StoredKinds))]
    [Category("System")]
    public void UpstreamSample_WithEveryField_HasNoUnknownOne(KindDescription kind)
    {
        List<string> unknown = [];
        byte[] sample = UpstreamSamples.Require(kind.Group, kind.Version, kind.Name).Protobuf;
        UnknownProtobufFields.Find(ObjectProtobuf.Open(sample, out _), kind.Table, unknown);
        Assert.That(unknown, Is.Empty);
    }

    [Test]
    public async Task FirstStart_AsksForTheVersion_AndLaterWritesAreGuarded()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-takeover-");
        await using (StoreNode node = await TestApiServer.StartStoreAsync(folder.FullName))
        {
            IKeyValueStore store = node.KeyValues!;
            await PutAsync(store, "/registry/namespaces/default", """{"metadata":{"name":"default"}}"""u8.ToArray());
            await PutAsync(store, Key, AsProtobuf(PodWith(Image)));
            for (int attempt = 0; attempt < 2; attempt++)
            {
                await Assert.ThatAsync(
                    () => TestApiServer.StartAsync(static options => options with { EmulatedVersion = null }, store),
                    Throws.TypeOf<IOException>().With.Message.Contains(Key).And.Message.Contains("version 1.35"));
            }

            await using (TestApiServer server = await StartAsync(store, mayDrop: false))
            {
                Assert.That((await RewriteAsync(server, Web)).Body.ToJsonString(), Does.Contain("weights:1"));
                await PutAsync(store, Key, PodWith(""" "later":1 """));
                foreach (string path in (string[])[Web, $"{Web}/status"])
                {
                    (int code, JsonNode refusal) = await RewriteAsync(server, path);
                    Assert.That(code, Is.EqualTo(403));
                    Assert.That($"{refusal["message"]}", Does.Contain("spec.later"));
                }
            }

            await using TestApiServer dropping = await StartAsync(store, mayDrop: true);
            Assert.That((await RewriteAsync(dropping, Web)).Code, Is.EqualTo(200));
        }

        folder.Delete(recursive: true);
    }

    private static Task<TestApiServer> StartAsync(IKeyValueStore store, bool mayDrop) => TestApiServer.StartAsync(
        options => options with { EmulatedVersion = new(35), DropsUnsupportedFields = mayDrop }, store);

    private static async Task<(int Code, JsonNode Body)> RewriteAsync(TestApiServer server, string path) =>
        await server.SendAsync(HttpMethod.Put, path, await server.Admin.GetStringAsync(path));

    private static async Task PutAsync(IKeyValueStore store, string key, byte[] value) =>
        await store.PutAsync(new PutCommand(Encoding.UTF8.GetBytes(key), value), default);

    private static byte[] PodWith(string spec) => Encoding.UTF8.GetBytes($$"""
        {"kind":"Pod","apiVersion":"v1","metadata":{"name":"web","namespace":"default","uid":"1"},
         "spec":{"containers":[{"name":"c","image":"i"}],{{spec}} } }
        """);

    private static byte[] AsProtobuf(byte[] pod)
    {
        var output = new ProtoBuffer();
        ObjectProtobuf.Write(output, ObjectJson.Read(Pod.Definition, pod));
        return output.Written.ToArray();
    }

    private static byte[] Field(int number, byte[] content)
    {
        var output = new ProtoBuffer();
        int mark = output.BeginMessage(number);
        content.CopyTo(output.GetSpan(content.Length));
        output.Advance(content.Length);
        output.EndMessage(mark);
        return output.Written.ToArray();
    }
}
