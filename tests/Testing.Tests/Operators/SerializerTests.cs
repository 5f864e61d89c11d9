using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Keelson.Objects;
using Keelson.Objects.AdmissionV1;
using Keelson.Objects.ApiextensionsV1;

namespace Keelson.Testing.Tests.Operators;

/// <summary>Goal: JsonSerializer speaks the API's JSON, in a program that sees no internals of the kinds.</summary>
[TestFixture(false, JsonSerializerDefaults.General)]
[TestFixture(false, JsonSerializerDefaults.Web)]
[TestFixture(true, JsonSerializerDefaults.General)]
[TestFixture(true, JsonSerializerDefaults.Web)]
public sealed partial class SerializerTests(bool isGenerated, JsonSerializerDefaults defaults)
{
    private const string Map = "{'kind':'ConfigMap','apiVersion':'v1','metadata':{'name':'a'},'data':{'Key':'b'}}";

    private const string Trip = "{'kind':'Voyage','apiVersion':'example.com/v1','metadata':{'name':'a'},"
        + "'spec':{'homePort':'Oslo','country':'no','cargo':{'limits':{'cpu':'500m'}}}}";

    private readonly JsonSerializerOptions _options = new(defaults)
    {
        TypeInfoResolver = isGenerated ? ProgramJson.Default : new DefaultJsonTypeInfoResolver(),
    };

    [TestCase(typeof(ConfigMap), Map)]
    [TestCase(typeof(KubernetesObject), Map)]
    [TestCase(typeof(PartialObjectMetadata), "{'kind':'Pod','apiVersion':'v1','metadata':{'name':'a'}}")]
    [TestCase(typeof(PartialObjectMetadata), "{'kind':'Voyage','apiVersion':'example.com/v1','metadata':{'name':'a'}}")]
    [TestCase(
        typeof(PartialObjectMetadata),
        "{'kind':'PartialObjectMetadata','apiVersion':'meta.k8s.io/v1','metadata':{'name':'a'}}")]
    [TestCase(typeof(Voyage), Trip)]
    [TestCase(typeof(List<ServicePort>), "[{'port':80,'targetPort':'web'},null]")]
    [TestCase(typeof(Quantity?[]), "['1Gi',null]")]
    [TestCase(typeof(IntOrString[]), "[1,'2%']")]
    [TestCase(
        typeof(ObjectList<Voyage>),
        "{'kind':'List','apiVersion':'v1','metadata':{'continue':'c'},'items':[" + Trip + "],'undecodable':[]}")]
    public void Value_ReadAndWritten_IsUnchanged(Type type, string json) =>
        Assert.That(JsonSerializer.Serialize(Read(type, json), type, _options), Is.EqualTo(Quote(json)));

    [TestCase(typeof(ConfigMap), Trip, "expected ConfigMap, found Voyage")]
    [TestCase(typeof(Voyage), Map, "expected Voyage, found ConfigMap")]
    [TestCase(typeof(KubernetesObject), Trip, "read it as its own class")]
    [TestCase(typeof(KubernetesObject), "{'kind':'Status','apiVersion':'v1'}", "found Status")]
    [TestCase(typeof(ConfigMap), "{'metadata':{'name':1}}", "metadata.name")]
    [TestCase(typeof(ConfigMap), "[]", "object")]
    [TestCase(typeof(Voyage), "{'spec':{'homePort':1}}", "spec.homePort")]
    [TestCase(typeof(ConfigMap), "{'kind':'ConfigMap','apiVersion':'example.com/v1'}", "apiVersion v1, found")]
    [TestCase(typeof(ObjectList<ConfigMap>), "{'kind':'Status','code':403}", "found Status")]
    [TestCase(typeof(ObjectList<ConfigMap>), "{'kind':'SecretList','items':[{}]}", "found SecretList")]
    public void Value_ThatDoesNotFit_IsRefused(Type type, string json, string message) =>
        Assert.That(() => Read(type, json), Throws.InstanceOf<JsonException>().With.Message.Contain(message));

    [Test]
    public void Review_IsRead_AndAnsweredWithItsKind()
    {
        AdmissionRequest request = Read<AdmissionReview>("{'request':{'uid':'u','object':" + Trip + "}}").Request!;
        var answer = new AdmissionReview { Response = new() { Uid = request.Uid, Allowed = true } };

        Assert.That(Read<Voyage>($"{request.Object}").Spec.HomePort, Is.EqualTo("Oslo"));
        Assert.That(JsonSerializer.Serialize(answer, _options), Is.EqualTo(Quote(
            "{'kind':'AdmissionReview','apiVersion':'admission.k8s.io/v1','response':{'uid':'u','allowed':true}}")));
    }

    [Test]
    public void List_OfAServer_NeedsNoKindInItsItems()
    {
        var list = Read<ObjectList<ConfigMap>>("{'kind':'ConfigMapList','items':[{'metadata':{'name':'a'}}]}");

        Assert.That(list.Items.Single().Metadata.Name, Is.EqualTo("a"));
        Assert.That((list.Metadata.Continue, list.Undecodable.Count), Is.EqualTo(("", 0)));
    }

    [Test]
    public void Definition_IndentedAndCommented_IsReadBack()
    {
        JsonSerializerOptions options = Loosen();
        string json = JsonSerializer.Serialize(Voyage.Describe(), options);
        var read = JsonSerializer.Deserialize<CustomResourceDefinition>(json.Insert(1, "/* note */"), options);

        Assert.That(json, Does.Contain("\n    \"group\": \"example.com\""));
        Assert.That(Voyage.Describe().DeepEquals(read));

        JsonSerializerOptions Loosen() =>
            new(_options) { WriteIndented = true, ReadCommentHandling = JsonCommentHandling.Skip };
    }

    [Test]
    public void Part_AsEarlierReleasesWroteIt_KeepsItsValues()
    {
        var spec = Read<ServiceSpec>(
            "{'Ports':[{'Port':80,'TargetPort':{'Number':0,'Text':'web'}}],'Selector':{'App':'a'},'ClusterIPs':null}");

        Assert.That(
            JsonSerializer.Serialize(spec, _options),
            Is.EqualTo(Quote("{'ports':[{'port':80,'targetPort':'web'}],'selector':{'App':'a'}}")));
    }

    [Test]
    public void Context_WithItsOwnOptions_WritesTheSame() =>
        Assert.That(JsonSerializer.Serialize(Read<Voyage>(Trip), ProgramJson.Default.Voyage), Is.EqualTo(Quote(Trip)));

    private static string Quote(string json) => json.Replace('\'', '"');

    private T Read<T>(string json) => JsonSerializer.Deserialize<T>(Quote(json), _options)!;

    private object? Read(Type type, string json) => JsonSerializer.Deserialize(Quote(json), type, _options);

    [JsonSerializable(typeof(ObjectList<Voyage>)), JsonSerializable(typeof(ObjectList<ConfigMap>))]
    [JsonSerializable(typeof(KubernetesObject)), JsonSerializable(typeof(PartialObjectMetadata))]
    [JsonSerializable(typeof(AdmissionReview)), JsonSerializable(typeof(CustomResourceDefinition))]
    [JsonSerializable(typeof(List<ServicePort>)), JsonSerializable(typeof(ServiceSpec))]
    [JsonSerializable(typeof(Quantity?[])), JsonSerializable(typeof(IntOrString[]))]
    private sealed partial class ProgramJson : JsonSerializerContext;
}
