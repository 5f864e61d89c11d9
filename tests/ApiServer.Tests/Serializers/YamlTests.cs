using System.Text;
using Keelson.ApiServer.Serializers;
using Keelson.Base.Codec;
using Keelson.Client.Yaml;
using Keelson.Objects.Json;

namespace Keelson.ApiServer.Tests.Serializers;

/// <summary>Goal: YAML is read as by Kubernetes (sigs.k8s.io/yaml), and malicious documents are refused.</summary>
public sealed class YamlTests
{
    [TestCase(
        "a: yes\nb: off\nc: Y\nd: 'yes'\ne: ~\nf:", """{"a":true,"b":false,"c":true,"d":"yes","e":null,"f":null}""")]
    [TestCase(
        "a: 0644\nb: 0o17\nc: 0x1F\nd: -0b11\ne: 1_000\nf: +7", """{"a":420,"b":15,"c":31,"d":-3,"e":1000,"f":7}""")]
    [TestCase("a: 1.50\nb: 1e3\nc: .5\nd: 08\ne: 1.0", """{"a":1.5,"b":1000,"c":0.5,"d":8,"e":1}""")]
    [TestCase("a: 1.2.3\nb: 2001-01-01\nc: 10Mi\nd: -a\ne: 09x",
        """{"a":"1.2.3","b":"2001-01-01","c":"10Mi","d":"-a","e":"09x"}""")]
    [TestCase("a: !!str 5\nb: \"5\"\nc: !!int \"5\"", """{"a":"5","b":"5","c":5}""")]
    [TestCase("on: 1\n0x10: 2", """{"true":1,"16":2}""")]
    [TestCase("- |\n  x\n  y\n- [a, {b: c}]", """["x\ny\n",["a",{"b":"c"}]]""")]
    [TestCase("a: 1\na: 2", """{"a":1,"a":2}""")]
    [TestCase("a: &x {b: 1}\nc: *x", """{"a":{"b":1},"c":{"b":1}}""")]
    [TestCase("a: &x {b: 1, c: 2}\nd:\n  <<: *x\n  c: 3", """{"a":{"b":1,"c":2},"d":{"c":3,"b":1}}""")]
    [TestCase("a: 1\n---\nb: 2", """{"a":1}""")]
    [TestCase("{\"a\":\"\\u00e9\"}", """{"a":"é"}""")]
    [TestCase("", "null")]
    [TestCase("\ufeffa: b", """{"a":"b"}""")]
    [TestCase("d:\n  a: \"first\nsecond\"", """{"d":{"a":"first second"}}""")]
    [TestCase("d: {\na: b,\nc: [\n1]\n}", """{"d":{"a":"b","c":[1]}}""")]
    [TestCase("a: !!binary aGVsbG8=", """{"a":"hello"}""")]
    public void Read_Document_IsTheJsonThatKubernetesSees(string yaml, string expected) =>
        Assert.That(Read(yaml), Is.EqualTo(expected));

    [TestCase("a: [1")]
    [TestCase("a: *nobody")]
    [TestCase("a: &a [*a]")]
    [TestCase("[a]: 1")]
    [TestCase("a:\n  <<: 1")]
    [TestCase("a: \0")]
    [TestCase("a: !!binary aGVs*G8=")]
    public void Read_Malformed_IsRefused(string yaml) =>
        Assert.That(() => Read(yaml), Throws.TypeOf<ObjectFormatException>().With.Message.StartsWith("yaml: "));

    /// <summary>Ten levels with ten aliases each: a few hundred bytes that describe ten billion values.</summary>
    [TestCase("[{0},{0},{0},{0},{0},{0},{0},{0},{0},{0}]")]
    [TestCase("{{a: {0}, b: {0}, c: {0}, d: {0}, e: {0}, f: {0}, g: {0}, h: {0}, i: {0}, j: {0}}}")]
    public void Read_AliasBomb_IsRefused(string level)
    {
        var yaml = new StringBuilder("a0: &a0 0123456789\n");
        for (int depth = 1; depth < 10; depth++)
        {
            yaml.Append(null, $"a{depth}: &a{depth} ").AppendFormat(null, level, $"*a{depth - 1}").Append('\n');
        }

        Assert.That(() => Read(yaml.ToString()), Throws.TypeOf<ObjectFormatException>().With.Message.EqualTo(
            "yaml: document contains excessive aliasing"));
    }

    [Test]
    public void Read_TooDeep_IsRefused()
    {
        string nested = new string('[', 1200) + new string(']', 1200);
        var chain = new StringBuilder("- &a0 []\n");
        for (int depth = 1; depth < 5000; depth++)
        {
            chain.Append(null, $"- &a{depth} [*a{depth - 1}]\n");
        }

        Assert.Multiple(() =>
        {
            Assert.That(() => Read(nested), Throws.TypeOf<ObjectFormatException>());
            Assert.That(() => Read(chain.ToString()), Throws.TypeOf<ObjectFormatException>());
        });
    }

    [Test]
    public void Write_Document_IsForPeopleAndReadsTheSame()
    {
        const string Json =
            """
            {"kind":"ConfigMap","data":{"b":"yes","a":"x: y","c":"10","d":"line\nline\n","e":""},
            "list":[1,{"a":null}],"none":{},"no":[]}
            """;
        var output = new PooledBuffer();
        YamlWriter.Write(output, Encoding.UTF8.GetBytes(Json));
        string yaml = Encoding.UTF8.GetString(output.Written);
        Assert.Multiple(() =>
        {
            Assert.That(yaml, Is.EqualTo("""
                data:
                  a: 'x: y'
                  b: "yes"
                  c: "10"
                  d: |
                    line
                    line
                  e: ""
                kind: ConfigMap
                list:
                - 1
                - a: null
                "no": []
                none: {}

                """));
            Assert.That(
                System.Text.Json.Nodes.JsonNode.DeepEquals(
                    System.Text.Json.Nodes.JsonNode.Parse(Read(yaml)), System.Text.Json.Nodes.JsonNode.Parse(Json)),
                Is.True);
        });
    }

    [TestCase(false)]
    [TestCase(true)]
    public void Read_Utf16WithAMark_IsTheSame(bool isBigEndian)
    {
        var encoding = new UnicodeEncoding(isBigEndian, byteOrderMark: true);
        byte[] yaml = [.. encoding.GetPreamble(), .. encoding.GetBytes("a: \u00e9")];
        Assert.That(Read(yaml), Is.EqualTo("{\"a\":\"\u00e9\"}"));
    }

    // Goal: reading an object as YAML and writing it back changes nothing.
    [Test]
    public void Write_AnyText_ReadsTheSame()
    {
        string[] words =
        [
            "", "\n", "\n\n", " a", "a ", "a\r\nb\r\n", "a\n\nb", "a\n b", " a\nb", "a \nb", "a\n ", "a\n\n", "a\tb",
            "\ta\nb", "a\n\u001b[31mred", "1:30", "2001-01-01", "2001-01-01T00:00:00Z", ".inf", "-.INF", ".nan", "=",
            "<<", "~", "2001-01-01 \"\\", "0o7", "1_0", "1e3", "- a", "? a", "a: b", "a #b", "#", "!a", "&a", "*a",
            "%a", "@a", "`a", "'", "\"", "{", "]", "\u2028", "\ufeff", "\U0001f600", "---", "...", "null", "y",
            new string('x', 300) + " y",
        ];
        IEnumerable<string> characters = Enumerable.Range(1, 0x2100).Select(static code => ((char)code).ToString());
        var json = new System.Text.Json.Nodes.JsonObject();
        foreach (string text in words.Concat(characters).Concat(words.Select(static word => $"x\n{word}")))
        {
            json[text] = text;
        }

        var output = new PooledBuffer();
        YamlWriter.Write(output, Encoding.UTF8.GetBytes(json.ToJsonString()));
        var back = System.Text.Json.Nodes.JsonNode.Parse(Read(output.Written.ToArray()))!.AsObject();
        Assert.That(back.Select(static pair => pair.Key), Is.EquivalentTo(json.Select(static pair => pair.Key)));
        Assert.That(back.Where(static pair => pair.Value!.GetValue<string>() != pair.Key), Is.Empty);
    }

    private static string Read(string yaml) => Read(Encoding.UTF8.GetBytes(yaml));

    private static string Read(byte[] yaml)
    {
        var output = new PooledBuffer();
        YamlReader.CopyTo(new JsonWriter(output), yaml);
        return Encoding.UTF8.GetString(output.Written);
    }
}
