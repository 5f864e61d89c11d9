using System.Text;
using Keelson.Bench.Api.Clients;

namespace Keelson.Bench.Api.Tests;

public sealed class ObjectVersionTests
{
    private const string List = """
        {"items":[{"metadata":{"resourceVersion":"7","name":"a"}}],"metadata":{"resourceVersion":"12","continue":"x"}}
        """;

    [Test]
    public void First_Object_IsItsOwn() =>
        Assert.That(ObjectVersion.First(Encoding.UTF8.GetBytes(List)), Is.EqualTo("7"));

    [Test]
    public void OfList_List_IsTheLists() =>
        Assert.That(ObjectVersion.OfList(Encoding.UTF8.GetBytes(List)), Is.EqualTo(12));

    [Test]
    public void OfList_WithItsMetadataFirst_IsNotThatOfAnItem() => Assert.That(
        ObjectVersion.OfList("""{"metadata":{"resourceVersion":"12"},"items":[{"resourceVersion":"7"}]}"""u8),
        Is.EqualTo(12));

    [Test]
    public void First_None_Throws() => Assert.That(() => ObjectVersion.First("{}"u8), Throws.TypeOf<IOException>());
}
