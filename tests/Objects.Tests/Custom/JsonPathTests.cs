using System.Text;
using Keelson.Objects.Custom;
using Keelson.Objects.Patches;

namespace Keelson.Objects.Tests.Custom;

/// <summary>Goal: the paths that definitions use for columns find what kubectl's JSONPath finds.</summary>
public sealed class JsonPathTests
{
    private static readonly DocumentNode Value = DocumentNode.Parse("""
        {"a":{"b.c/d":"x","n":[1,2,3]},
         "list":[{"type":"Ready","status":"True","n":1},{"type":"a)]b","status":"False","n":2.5,"on":true}]}
        """u8);

    [TestCase(".a.n", "[1,2,3]")]
    [TestCase(".a.missing.more", "")]
    [TestCase(@".a.b\.c/d", "\"x\"")]
    [TestCase(@".a['b\.c/d']", "\"x\"")]
    [TestCase(".a['b.c/d']", "\"x\"")]
    [TestCase("['a.n'][0]", "1")]
    [TestCase(".a.n[0]", "1")]
    [TestCase(".a.n[-1]", "3")]
    [TestCase(".a.n[-1:]", "3")]
    [TestCase(".a.n[:2]", "1 2")]
    [TestCase(".a.n[::2]", "1 3")]
    [TestCase(".a.n[2,0]", "3 1")]
    [TestCase(".a.n[3]", "")]
    [TestCase(".list[*].n", "1 2.5")]
    [TestCase(".list[].n", "1")]
    [TestCase("..status", "\"True\" \"False\"")]
    [TestCase(".list[?(@.type==\"Ready\")].status", "\"True\"")]
    [TestCase(".list[?(@.type == 'a)]b')].status", "\"False\"")]
    [TestCase(".list[?(@.type!='Ready')].n", "2.5")]
    [TestCase(".list[?(@.n>=2)].n", "2.5")]
    [TestCase(".list[?(@.on==true)].n", "2.5")]
    [TestCase(".list[?(@.on)].n", "2.5")]
    [TestCase(".list[?(@.type==Ready)].n", "")]
    [TestCase(".a.n[0]}/{.a.n[1]", "1")]
    [TestCase(".list[0", null)]
    [TestCase(".list[x]", null)]
    [TestCase(".list[?(@.a==1]", null)]
    public void Path_Finds(string path, string? expected) => Assert.That(
        JsonPath.Parse(path) is { } parsed
            ? string.Join(' ', parsed.Find(Value).Select(Objects.Schemas.Documents.TextOf))
            : null,
        Is.EqualTo(expected));

    [Test]
    public void Descents_InARow_End()
    {
        DocumentNode deep = DocumentNode.Parse(Encoding.UTF8.GetBytes(new string('[', 200) + new string(']', 200)));
        Assert.That(JsonPath.Parse(new string('.', 60))!.Find(deep), Has.Count.EqualTo(10_000));
    }
}
