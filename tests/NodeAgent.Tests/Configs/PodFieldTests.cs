using System.Text.Json.Nodes;
using Keelson.Objects.Tables;

namespace Keelson.NodeAgent.Tests.Configs;

/// <summary>
/// Goal: no field of a pod's spec is dropped without a word. Method: pod-fields.txt has a line for each. Where it gives
/// a value, a node's real steps run with and without it, against a runtime that records what it is told.
/// </summary>
public sealed class PodFieldTests
{
    private const string Propagation = "VolumeMount.mountPropagation";

    private const string Plain = """
        {"subdomain":"quay","containers":[{"name":"main","image":"x","env":[{"name":"A"}],
        "volumeMounts":[{"name":"v","mountPath":"/v"}]}],"volumes":[{"name":"v"}]}
        """;

    private static readonly Dictionary<string, string[]> Lines = File
        .ReadLines(Path.Combine(AppContext.BaseDirectory, "pod-fields.txt"))
        .Where(static line => line.Length > 0 && line[0] != '#')
        .Select(static line => line.Split(' ', 3)).ToDictionary(static words => words[0], static words => words[1..]);

    private RecordingNode _node = null!;
    private string _plain = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _node = await RecordingNode.StartAsync();
        _plain = await _node.DescribeAsync(PodWith([], "null"));
        Assert.That(_plain, Does.Contain("\"containerPath\": \"/v\""), "the plain pod runs");
        Assert.That(await _node.DescribeAsync(PodWith([], "null")), Is.EqualTo(_plain), "and always alike");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _node.DisposeAsync();

    [Test]
    public void Lines_NameEveryField_AndNoOther() =>
        Assert.That(Lines.Keys, Is.EquivalentTo(Fields().Select(static entry => entry.Name)));

    [Test]
    public void Lines_NameTestsThatExist() => Assert.That(
        Lines.Values.Where(static line => line[0] == "test").Select(static line => line[1]).Distinct(),
        Is.SubsetOf(typeof(PodFieldTests).Assembly.GetTypes().SelectMany(static type => type.GetMethods())
            .Select(static method => method.Name)));

    [TestCaseSource(nameof(Values))]
    public async Task Field_IsHonouredOrRefused(string name)
    {
        Pod pod = PodWith(Fields().Single(entry => entry.Name == name).Path, Lines[name][1].Replace('\'', '"'));
        Assert.That(await _node.DescribeAsync(pod), Is.Not.EqualTo(_plain));
    }

    [Test]
    [Category("System")]
    public async Task Field_ForWhichTheNodeMounts_IsHonouredOrRefused()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("mounts need root");
        }

        await Field_IsHonouredOrRefused(Propagation);
    }

    private static IEnumerable<string> Values() =>
        Lines.Where(static line => line.Value[0] == "=").Select(static line => line.Key).Except([Propagation]);

    private static IEnumerable<(string Name, string[] Path)> Fields() =>
        FieldsOf(Pod.Definition.Table.Find("spec")!.Object!, []);

    private static IEnumerable<(string Name, string[] Path)> FieldsOf(TypeTable type, string[] path) =>
        type.Fields.SelectMany(field =>
        {
            (string Name, string[] Path) own = ($"{type.Name}.{field.Name}", [.. path, field.Name]);
            bool isOpened = Lines.GetValueOrDefault(own.Name) is ["*"];
            return (isOpened ? FieldsOf(field.Object!, own.Path) : []).Prepend(own);
        });

    /// <summary>The plain pod with a value. The path leads through the first element of each list.</summary>
    private static Pod PodWith(string[] path, string value)
    {
        JsonNode spec = JsonNode.Parse(Plain)!;
        JsonNode place = spec;
        foreach (string name in path.SkipLast(1))
        {
            place = place[name] is JsonArray list ? list[0]! : place[name] ??= new JsonObject();
        }

        if (path.Length > 0)
        {
            place[path[^1]] = JsonNode.Parse(value);
        }

        return TestPods.Of(spec.ToJsonString()[1..^1]);
    }
}
