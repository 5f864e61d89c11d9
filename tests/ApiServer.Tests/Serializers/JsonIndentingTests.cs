using System.Text;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>Goal: pretty JSON has the same data, with one line per value.</summary>
public sealed class JsonIndentingTests
{
    [TestCase("{}", "{}")]
    [TestCase("[[],{}]", "[\n  [],\n  {}\n]")]
    [TestCase("""{"a":[1,true],"b":{"c":null}}""",
        "{\n  \"a\": [\n    1,\n    true\n  ],\n  \"b\": {\n    \"c\": null\n  }\n}")]
    [TestCase("""{"a":"{[,:\\\"]}","b\\":""}""", """
        {
          "a": "{[,:\\\"]}",
          "b\\": ""
        }
        """)]
    public void Write_BreaksLinesBetweenValues(string json, string expected)
    {
        var output = new PooledBuffer();
        JsonIndenting.Write(output, Encoding.UTF8.GetBytes(json));
        string indented = Encoding.UTF8.GetString(output.Written);
        output.Release();
        Assert.That(indented, Is.EqualTo(expected));
    }
}
