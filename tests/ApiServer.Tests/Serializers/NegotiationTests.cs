using Keelson.ApiServer.Requests;
using Keelson.ApiServer.Serializers;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>Goal: clients get the best format that they accept, or an error that lists the available ones.</summary>
public sealed class NegotiationTests
{
    private const string Json = "application/json";
    private const string Yaml = "application/yaml";
    private const string Protobuf = "application/vnd.kubernetes.protobuf";
    private const string Table = "application/json;as=Table;v=v1;g=meta.k8s.io";

    [TestCase("", nameof(ObjectJsonSerializer))]
    [TestCase("*/*", nameof(ObjectJsonSerializer))]
    [TestCase(Yaml, nameof(ObjectYamlSerializer))]
    [TestCase($"{Protobuf},{Json}", nameof(ObjectProtobufSerializer))]
    [TestCase($"{Protobuf};q=0.5,{Json}", nameof(ObjectJsonSerializer))]
    [TestCase($"*/*,{Protobuf}", nameof(ObjectProtobufSerializer))]
    [TestCase($"{Json};q=0,{Yaml};q=0.1", nameof(ObjectYamlSerializer))]
    [TestCase($"text/html,{Json}", nameof(ObjectJsonSerializer))]
    [TestCase($"{Table},{Json}", nameof(TableSerializer))]
    [TestCase($"{Json};as=Table;v=v1beta1;g=meta.k8s.io", nameof(TableSerializer))]
    [TestCase($"{Json};as=Table;v=v2;g=meta.k8s.io,{Json}", nameof(ObjectJsonSerializer))]
    [TestCase($"{Protobuf};as=Table;v=v1;g=meta.k8s.io,{Json}", nameof(ObjectJsonSerializer))]
    [TestCase($"{Json};as=PartialObjectMetadata;v=v1;g=meta.k8s.io", nameof(MetadataSerializer))]
    [TestCase($"{Protobuf};as=PartialObjectMetadataList;v=v1;g=meta.k8s.io", nameof(ObjectProtobufSerializer))]
    [TestCase($"{Json};as=Chart;v=v1;g=meta.k8s.io", null)]
    [TestCase($"{Json};stream=tail", null)]
    public void Choose_Accepted_IsTheBestThatThereIs(string accept, string? expected)
    {
        ApiResult<Serializer> chosen = new Negotiation(TestObjects.Clock()).Choose(accept, isStream: false, "");
        Assert.That(chosen.Value?.GetType().Name, Is.EqualTo(expected));
        Assert.That(chosen.Error?.Message, expected is null
            ? Is.EqualTo($"only the following media types are accepted: {Json}, {Yaml}, {Protobuf}")
            : Is.Null);
    }

    [TestCase(Yaml, null)]
    [TestCase($"{Yaml},{Json}", nameof(ObjectJsonSerializer))]
    [TestCase($"{Protobuf};stream=watch", nameof(ObjectProtobufSerializer))]
    public void Choose_ForAStream_KnowsNoYaml(string accept, string? expected)
    {
        ApiResult<Serializer> chosen = new Negotiation(TestObjects.Clock()).Choose(accept, isStream: true, "");
        Assert.That(chosen.Value?.GetType().Name, Is.EqualTo(expected));
        Assert.That(chosen.Error?.Message, expected is null
            ? Is.EqualTo($"only the following media types are accepted: {Json};stream=watch, {Protobuf};stream=watch")
            : Is.Null);
    }

    [TestCase(Protobuf)]
    [TestCase("application/cbor")]
    public void Choose_ForACustomKindsStream_NamesTheTypesOfLists(string accept) => Assert.That(
        new Negotiation(TestObjects.Clock()).Choose(accept, new ResponseShape(true) { HasNoProtobuf = true }, "")
            .Error?.Message,
        Is.EqualTo($"only the following media types are accepted: {Json}, {Yaml}, {Protobuf}"));

    [TestCase("text/html")]
    [TestCase("application/*")]
    public void Choose_OfUnknownTypes_SaysWhichThereAre(string accept)
    {
        ApiResult<Serializer> chosen = new Negotiation(TestObjects.Clock()).Choose(accept, isStream: false, "");
        Assert.That(chosen.Error?.Message, Is.EqualTo(
            $"406: Not Acceptable\n\nAvailable representations: {Json}, {Yaml}, {Protobuf}"));
    }

    [TestCase("PartialObjectMetadata", false, true)]
    [TestCase("PartialObjectMetadata", true, false)]
    [TestCase("PartialObjectMetadataList", true, true)]
    [TestCase("PartialObjectMetadataList", false, false)]
    public void Choose_Metadata_HasTheFormOfTheAnswer(string form, bool isList, bool isThere)
    {
        ApiResult<Serializer> chosen = new Negotiation(TestObjects.Clock()).Choose(
            $"{Json};as={form};v=v1;g=meta.k8s.io,{Json}", new ResponseShape(IsStream: false) { IsList = isList }, "");
        Assert.That(chosen.Error?.Code, Is.EqualTo(isThere ? null : 406));
    }

    [Test]
    public void Choose_TableOfWhatHasNone_IsTheNextForm()
    {
        var shape = new ResponseShape(IsStream: false) { HasNoTable = true };
        var negotiation = new Negotiation(TestObjects.Clock());
        Assert.That(negotiation.Choose($"{Table},{Json}", shape, "").Value, Is.TypeOf<ObjectJsonSerializer>());
        Assert.That(negotiation.Choose(Table, shape, "").Error?.Code, Is.EqualTo(406));
    }

    [Test]
    public void Choose_TableWithUnknownObject_SaysWhatThereIs()
    {
        ApiResult<Serializer> chosen = new Negotiation(TestObjects.Clock()).Choose(Table, isStream: false, "Half");
        Assert.That(chosen.Error?.Code, Is.EqualTo(400));
        Assert.That(chosen.Error?.Message, Is.EqualTo(
            "Unable to convert to Table as requested: includeObject: Invalid value: \"Half\": "
            + "must be 'Metadata', 'Object', 'None', or empty"));
    }
}
