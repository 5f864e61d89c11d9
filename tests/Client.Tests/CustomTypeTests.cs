using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Keelson.Objects.CoreV1;
using Keelson.Objects.Json;

namespace Keelson.Client.Tests;

/// <summary>
/// Goal: every supported type round-trips through a server, and whatever its schema admits can be decoded. Method:
/// examples of each type, the examples of all other types, and seeded mutations of them.
/// </summary>
[Category("Long")]
public sealed partial class CustomTypeTests
{
    private const int Seed = 1;
    private const int Mutations = 150;
    private const string Alphabet = "0001234569999+-.:/=@[]%_, eEimhTtZzé";

    /// <summary>For each field, values that come back unchanged.</summary>
    private static readonly JsonElement Examples = JsonElement.Parse("""
        {
          "i8": [-128, 127], "u8": [0, 255], "i16": [-32768, 32767], "u16": [65535], "i32": [-2147483648, 2147483647],
          "u32": [4294967295], "i64": [-9223372036854775808], "u64": [9223372036854775807], "i128": [-7], "u128": [7],
          "half": [1.5, 65500], "single": [2, 9e18], "double": [1e300, 1e-300], "decimal": [19.99, -9e18],
          "flag": [true], "text": ["", "😀", "5m", "1h30m", "1.5Ei", "12:30"], "letter": ["é"],
          "bytes": ["AQ==", "AQI="],
          "id": ["0f8fad5b-d9cb-469f-a165-70867728950e"], "version": ["1.2", "1.2.3.999999999"],
          "url": ["https://u:p@a.example:65535/x?y#z", "s3://b", "http://[fd00::1]/", "/x", "file:///x", "urn:a:b"],
          "time": ["0001-01-01T00:00:00+00:00", "9999-12-31T23:59:59.9999999+14:00"],
          "utc": ["2026-02-28T01:02:03.5Z", "0001-01-01T00:00:00Z"], "day": ["0001-01-01"], "hour": ["23:59:59"],
          "span": ["00:05:00", "-9999999.23:59:59.9999999", "10675199.02:48:05.4775807"],
          "size": ["10Gi", "100m", "99999999999E", "1e18", "9223372036854775807"], "port": [8080, "http", "8080"],
          "level": [1, 255], "named": ["High"], "rights": ["Read, Write"], "bounded": [2147483647],
          "sizes": [{"a": "1Ki"}], "gaps": [[1, null]], "set": [["a"]], "frozen": [[80, "x"]],
          "raw": [{"a": [1]}], "any": [[{"b": 2}]], "part": [{"count": 0, "name": "a", "label": "b"}],
          "point": [{"x": 0}], "open": [{"other": 1}],
          "resources": [{"limits": {"cpu": "100m"}}],
          "condition": [{"type": "A", "status": "", "reason": "", "message": "",
            "lastTransitionTime": "2026-01-01T00:00:00Z"}],
          "pod": [{"containers": [{"name": "a", "resources": {}, "ports": [{"containerPort": 2147483647}],
            "livenessProbe": {"tcpSocket": {"port": 80}}}]}],
          "claim": [{"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "a"},
            "spec": {"resources": {"requests": {"storage": "1Gi"}}}, "status": {}}]
        }
        """);

    private TestServer _server = null!;
    private ApiClient _client = null!;

    private enum Level : byte
    {
        Low,
        High,
    }

    [Flags]
    [JsonConverter(typeof(JsonStringEnumConverter<Rights>))]
    private enum Rights
    {
        None = 0,
        Read = 1,
        Write = 2,
    }

    private static IEnumerable<string> Fields =>
        Crate.Describe().Spec.Versions![0].Schema!.OpenAPIV3Schema!.Properties!["spec"].Properties!.Keys;

    [OneTimeSetUp]
    public async Task Install()
    {
        _server = await TestServer.StartAsync();
        _client = _server.Connect();
        await _client.InstallAsync(Crate.Describe());
    }

    [OneTimeTearDown]
    public async Task Stop() => await _server.DisposeAsync();

    [TestCaseSource(nameof(Fields))]
    public async Task Field_RoundTrips_AndDecodesAllThatIsAdmitted(string field)
    {
        string[] own = ExamplesOf(field);
        await _client.CreateAsync(new Crate { Metadata = { Name = field }, Spec = new() });
        foreach (string example in own)
        {
            JsonNode? back = SpecOf(await _client.UpdateAsync((await SetAsync(field, example)).Clone()))[field];
            Assert.That(JsonNode.DeepEquals(back, JsonNode.Parse(example)), $"{example} came back as {back}");
        }

        var random = new Random(Seed);
        string[] all = [.. Examples.EnumerateObject().SelectMany(static item => ExamplesOf(item.Name))];
        string[] seeds = field is "span" ? [.. own, "\"99999h1.5m\""] : own;
        IEnumerable<string> mutated = random.GetItems(seeds, Mutations).Select(item => Mutate(item, random));
        foreach (string json in all.Concat(mutated).Distinct())
        {
            try
            {
                Crate admitted = await SetAsync(field, json);
                Assert.That(admitted.Clone().DeepEquals(admitted), json);
            }
            catch (ObjectFormatException exception)
            {
                Assert.Fail($"{json} is admitted: {exception.Message}");
            }
            catch (ApiException exception) when (exception.Code is 400 or 422)
            {
                // It is no JSON, or the schema refuses it.
            }
        }
    }

    [Test]
    public void MissingProperties_KeepTheirInitialValues_AtEveryDepth()
    {
        var crate = (Crate)ObjectJson.Read(Crate.Definition, """
            {"spec": {"part": {"name": "a"}, "point": {}, "span": "5m", "size": "10Gi", "port": 8080},
             "status": {"parts": {"k": [{"name": "b"}]}, "shape": {"$type": "ring"}}}
            """u8);
        Assert.That(crate.Spec, Is.EqualTo(new Cargo
        {
            Part = new Part("a"),
            Point = new Point(),
            Span = TimeSpan.FromMinutes(5),
            Size = Quantity.Parse("10Gi"),
            Port = 8080,
        }));
        Assert.That(crate.Status!.Parts["k"], Is.EqualTo([new Part("b")]));
        Assert.That(crate.Status.Shape, Is.EqualTo(new Ring()));
        Assert.That(crate.Status.Tags, Is.EqualTo(["new"]));
    }

    [Test]
    public async Task Scalars_ThatEarlierPackagesStoredAsObjects_KeepTheirValuesUnderBothDefinitions()
    {
        await using TestServer server = await TestServer.StartAsync();
        ApiClient client = server.Connect();
        var earlier = Crate.Describe();
        earlier.Spec.Versions![0].Schema!.OpenAPIV3Schema!.Properties!["spec"] =
            new() { Type = "object", XKubernetesPreserveUnknownFields = true };
        await client.InstallAsync(earlier);
        Crate crate = await client.CreateAsync(new Crate { Metadata = { Name = "old" }, Spec = new() });
        Task<Crate> StoreAsync() => client.PatchAsync(crate, """
            {"spec": {"port": {"number": 8080}, "frozen": [{"number": 0, "text": "http"}, {"Text": "dns"}],
             "size": {"format": 1, "value": 10737418240, "milliValue": 10737418240000, "isWhole": true},
             "sizes": {"a": {"format": "BinarySI", "value": 1024, "is_whole": true}, "b": {"isZero": true}},
             "resources": {"limits": {"cpu": {"format": 0, "value": 1, "milliValue": 100, "isWhole": false}}}}}
            """u8.ToArray(), PatchType.Merge);
        static void AssertWhole(JsonNode spec) => Assert.That(
            $"{spec["size"]} {spec["port"]} {spec["frozen"]![0]} {spec["frozen"]![1]} {spec["sizes"]!["a"]} "
            + $"{spec["sizes"]!["b"]} {spec["resources"]!["limits"]!["cpu"]}",
            Is.EqualTo("10Gi 8080 http dns 1Ki 0 100m"));
        AssertWhole(SpecOf(await StoreAsync()));

        await client.InstallAsync(Crate.Describe());
        await Assert.ThatAsync(StoreAsync, Throws.InstanceOf<ApiException>());
        crate = await client.GetAsync<Crate>("", "old");
        AssertWhole(SpecOf(crate));
        AssertWhole(SpecOf(await client.UpdateAsync(crate)));
    }

    private static string[] ExamplesOf(string field) =>
        [.. Examples.GetProperty(field).EnumerateArray().Select(static item => item.GetRawText())];

    private static string Mutate(string json, Random random)
    {
        int quote = json[0] == '"' ? 1 : 0;
        int at = random.Next(quote, json.Length - quote + 1);
        string added = new(random.GetItems<char>(Alphabet, random.Next(3)));
        return json[..at] + added + json[Math.Min(at + random.Next(3), json.Length - quote)..];
    }

    private static JsonNode SpecOf(Crate crate) => JsonNode.Parse(AppliedJson.Write(crate).Span)!["spec"]!;

    private Task<Crate> SetAsync(string field, string json) => _client.PatchAsync(
        new Crate { Metadata = { Name = field } },
        Encoding.UTF8.GetBytes($$"""[{"op":"add","path":"/spec/{{field}}","value":{{json}} }]"""),
        PatchType.Json);

    [CustomKind<CrateJson>("sea.test/v1", IsClusterScoped = true)]
    private sealed class Crate : CustomResource<Crate, Cargo, Report>;

    private sealed record Cargo(
        sbyte? I8 = null, byte? U8 = null, short? I16 = null, ushort? U16 = null, int? I32 = null)
    {
        public uint? U32 { get; init; }
        public long? I64 { get; init; }
        public ulong? U64 { get; init; }
        public Int128? I128 { get; init; }
        public UInt128? U128 { get; init; }
        public Half? Half { get; init; }
        public float? Single { get; init; }
        public double? Double { get; init; }
        public decimal? Decimal { get; init; }
        public bool? Flag { get; init; }
        public string? Text { get; init; }
        public char? Letter { get; init; }
        public byte[]? Bytes { get; init; }
        public Guid? Id { get; init; }
        public Version? Version { get; init; }
        public Uri? Url { get; init; }
        public DateTimeOffset? Time { get; init; }
        public DateTime? Utc { get; init; }
        public DateOnly? Day { get; init; }
        public TimeOnly? Hour { get; init; }
        public TimeSpan? Span { get; init; }
        public Quantity? Size { get; init; }
        public IntOrString? Port { get; init; }
        public Level? Level { get; init; }
        public Rights? Rights { get; init; }
        public Dictionary<string, Quantity>? Sizes { get; init; }
        public List<int?>? Gaps { get; init; }
        public HashSet<string>? Set { get; init; }
        public ImmutableArray<IntOrString>? Frozen { get; init; }
        public RawJson? Raw { get; init; }
        public JsonElement? Any { get; init; }
        public Part? Part { get; init; }
        public Point? Point { get; init; }
        public Open? Open { get; init; }
        public ResourceRequirements? Resources { get; init; }
        public Objects.MetaV1.Condition? Condition { get; init; }
        public PodSpec? Pod { get; init; }
        public PersistentVolumeClaim? Claim { get; init; }

        [JsonConverter(typeof(JsonStringEnumConverter<Level>))]
        public Level? Named { get; init; }

        [CustomField(Minimum = 1, Maximum = 1e12)]
        public int? Bounded { get; init; }
    }

    private sealed record Part(string Name)
    {
        public int Count { get; init; } = 4;

        public string Label { get; init; } = Name.ToUpperInvariant();
    }

    private readonly record struct Point()
    {
        public int X { get; init; } = 3;
    }

    private sealed class Open
    {
        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    [JsonDerivedType(typeof(Ring), "ring")]
    private record Shape;

    private sealed record Ring : Shape
    {
        public int Radius { get; init; } = 2;
    }

    private sealed record Report(Dictionary<string, Part[]> Parts, Shape Shape)
    {
        public List<string> Tags { get; init; } = ["new"];

        public JsonElement Unset { get; init; }
    }

    [JsonSerializable(typeof(Cargo)), JsonSerializable(typeof(Report))]
    private sealed partial class CrateJson : JsonSerializerContext;
}
