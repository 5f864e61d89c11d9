using System.Text.Json.Nodes;
using Keelson.ApiServer.Registry.Resources;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Base.Identity;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>Goal: client-go can decode tables and partial metadata.</summary>
public sealed class TableSerializerTests
{
    private static readonly StoredObject Settings = TestObjects.Store("v1 ConfigMap", """ "data":{"a":"1"} """);

    [Test]
    public void List_OfObjects_IsRowsUnderColumns()
    {
        JsonNode table = Write(Table(""), (serializer, output) =>
        {
            serializer.BeginList(output, Settings.Kind);
            serializer.WriteItem(output, Settings);
            serializer.WriteItem(output, Settings);
            serializer.EndList(output, new ListMetadata(new Revision(9)) { Continue = "more", Remaining = 3 });
        });
        Assert.Multiple(() =>
        {
            Assert.That((string?)table["kind"], Is.EqualTo("Table"));
            Assert.That((string?)table["apiVersion"], Is.EqualTo("meta.k8s.io/v1"));
            Assert.That(table["metadata"]!.ToJsonString(), Is.EqualTo(
                """{"resourceVersion":"9","continue":"more","remainingItemCount":3}"""));
            Assert.That(table["columnDefinitions"]!.AsArray().Select(column => (string?)column!["name"]),
                Is.EqualTo(new[] { "Name", "Data", "Age" }));
            Assert.That(table["columnDefinitions"]![0]!.AsObject().Select(property => property.Key),
                Is.EqualTo(new[] { "name", "type", "format", "description", "priority" }));
            Assert.That(table["rows"]!.AsArray(), Has.Count.EqualTo(2));
            Assert.That(table["rows"]![1]!["cells"]!.ToJsonString(), Is.EqualTo("""["web",1,"5m"]"""));
        });
    }

    [TestCase("", """
        {"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"7","name":"web",
        "creationTimestamp":"2025-12-31T23:55:00Z"}}
        """)]
    [TestCase("Object", """
        {"kind":"ConfigMap","apiVersion":"v1","metadata":{"resourceVersion":"7","name":"web",
        "creationTimestamp":"2025-12-31T23:55:00Z"},"data":{"a":"1"}}
        """)]
    [TestCase("None", "null")]
    public void Row_WithObject_HasAsMuchOfItAsWasAskedFor(string includeObject, string expected)
    {
        JsonNode table =
            Write(Table(includeObject), (serializer, output) => serializer.WriteObject(output, Settings));
        Assert.That(JsonNode.DeepEquals(table["rows"]![0]!["object"], JsonNode.Parse(expected)), Is.True,
            () => table.ToJsonString());
    }

    [Test]
    public void Stream_OfTables_NamesTheColumnsOnce()
    {
        TableSerializer serializer = Table("");
        JsonNode first =
            Write(serializer, (stream, output) => stream.WriteEvent(output, "ADDED", Settings));
        JsonNode second =
            Write(serializer, (stream, output) => stream.WriteEvent(output, "MODIFIED", Settings));
        Assert.Multiple(() =>
        {
            Assert.That((string?)first["type"], Is.EqualTo("ADDED"));
            Assert.That(first["object"]!["columnDefinitions"]!.AsArray(), Has.Count.EqualTo(3));
            Assert.That(second["object"]!["columnDefinitions"], Is.Null);
            Assert.That(second["object"]!["rows"]![0]!["cells"]!.ToJsonString(), Is.EqualTo("""["web",1,"5m"]"""));
        });
    }

    [Test]
    public void Bookmark_InATable_IsARowWithTheVersion()
    {
        JsonNode bookmark = Write(Table(""), (stream, output) =>
            stream.WriteBookmark(output, Settings.Kind, new Revision(12), endsInitialEvents: true));
        Assert.That(bookmark["object"]!["rows"]![0]!["object"]!["metadata"]!.ToJsonString(), Is.EqualTo(
            """{"resourceVersion":"12","annotations":{"k8s.io/initial-events-end":"true"}}"""));
    }

    [Test]
    public void Row_OfFinishedPod_SaysSo()
    {
        StoredObject pod = TestObjects.Store("v1 Pod", """ "status":{"phase":"Failed"} """);
        JsonNode table = Write(Table(""), (serializer, output) => serializer.WriteObject(output, pod));
        Assert.That(table["rows"]![0]!["conditions"]!.ToJsonString(), Is.EqualTo(
            """[{"type":"Completed","status":"True","reason":"Failed","message":"The pod failed."}]"""));
    }

    [Test]
    public void Metadata_OfList_IsCutOutOfTheObjects()
    {
        JsonNode list = Write(new MetadataSerializer("meta.k8s.io/v1"), (serializer, output) =>
        {
            serializer.BeginList(output, Settings.Kind);
            serializer.WriteItem(output, Settings);
            serializer.EndList(output, new ListMetadata(new Revision(9)));
        });
        Assert.That(JsonNode.DeepEquals(list, JsonNode.Parse("""
            {"kind":"PartialObjectMetadataList","apiVersion":"meta.k8s.io/v1","metadata":{"resourceVersion":"9"},
            "items":[{"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1",
            "metadata":{"resourceVersion":"7","name":"web","creationTimestamp":"2025-12-31T23:55:00Z"}}]}
            """)), Is.True, () => list.ToJsonString());
    }

    private static TableSerializer Table(string includeObject) =>
        new(TestObjects.Clock(), "meta.k8s.io/v1", includeObject);

    private static JsonNode Write(Serializer serializer, Action<Serializer, PooledBuffer> write)
    {
        var output = new PooledBuffer();
        write(serializer, output);
        return JsonNode.Parse(output.Written)!;
    }
}
