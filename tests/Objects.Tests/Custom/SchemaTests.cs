using System.Text;
using Keelson.Objects.ApiextensionsV1;
using Keelson.Objects.Codecs;
using Keelson.Objects.Custom;
using Keelson.Objects.Patches;
using Keelson.Objects.Rules;
using Keelson.Objects.Schemas;
using Keelson.Validation.Apiextensions;

namespace Keelson.Objects.Tests.Custom;

/// <summary>
/// Goal: values are pruned, completed and refused as by Kubernetes. JSON is written with single quotes.
/// </summary>
public sealed class SchemaTests
{
    private const string Text = "{'type':'string'}";
    private const string Keyed =
        "{'type':'array','x-kubernetes-list-type':'map','x-kubernetes-list-map-keys':['k'],"
        + "'items':{'type':'object','properties':{'k':{'type':'string'},'n':{'type':'integer','maximum':1}}}}";

    [TestCase("{'properties':{'a':" + Text + "}}", "{'a':null,'b':1}", "{}")]
    [TestCase("{'properties':{'a':{'nullable':true,'default':1}}}", "{'a':null}", "{'a':null}")]
    [TestCase("{'properties':{'a':{'default':1}}}", "{'a':null}", "{'a':1}")]
    [TestCase("{'properties':{'a':{'default':{},'properties':{'b':{'default':2}}}}}", "{}", "{'a':{'b':2}}")]
    [TestCase("{'items':{'default':1}}", "[null,2]", "[1,2]")]
    [TestCase("{'additionalProperties':{'default':1}}", "{'a':null}", "{'a':1}")]
    [TestCase("{'additionalProperties':true}", "{'a':1,'b':{'c':1}}", "{'a':1,'b':{}}")]
    [TestCase(
        "{'x-kubernetes-preserve-unknown-fields':true,'properties':{'a':{}}}",
        "{'a':{'x':1},'b':[{'x':null}]}",
        "{'a':{},'b':[{'x':null}]}")]
    [TestCase(
        "{'x-kubernetes-embedded-resource':true}",
        "{'kind':'K','metadata':{'name':'a','x':1},'x':1}",
        "{'kind':'K','metadata':{'name':'a'}}")]
    [TestCase(
        "{'items':{}}", "[1.0,-0,1e21,1e20,1.5e-7,0.000001]", "[1,0,1e+21,100000000000000000000,1.5e-7,0.000001]")]
    public void Value_IsPrunedAndCompleted(string schema, string value, string expected)
    {
        Schema compiled = Compile(schema);
        DocumentNode read = SchemaReader.Read(Json(value), compiled);
        SchemaDefaults.Apply(read, compiled);
        Assert.That(Objects.Schemas.Documents.TextOf(read).Replace('"', '\''), Is.EqualTo(expected));
    }

    [TestCase("{'type':'number','minimum':0.5}", "0.25", "v in body should be greater than or equal to 0.5")]
    [TestCase("{'type':'integer','maximum':2,'exclusiveMaximum':true}", "2", "v in body should be less than 2")]
    [TestCase("{'type':'integer','maximum':9007199254740992}", "9007199254740993", "or equal to 9007199254740992")]
    [TestCase("{'type':'number','multipleOf':0.1}", "0.3", null)]
    [TestCase("{'type':'string','maxLength':1}", "'😀'", null)]
    [TestCase("{'type':'string','minLength':2}", "'a'", "v in body should be at least 2 chars long")]
    [TestCase("{'type':'string','pattern':'^a$'}", @"'a\n'", "v in body should match '^a$'")]
    [TestCase("{'type':'array','items':" + Text + "}", "[null]", "v[0] in body must be of type string: \"null\"")]
    [TestCase("{'type':'array','minItems':1}", "[]", "v in body should have at least 1 items")]
    [TestCase("{'type':'object','maxProperties':0}", "{'a':1}", "Too many: 1: must have at most 0 items")]
    [TestCase("{'additionalProperties':false}", "{'a':1}", "v.a in body is a forbidden property")]
    [TestCase("{'enum':[1,{'a':2}]}", "{'a':2.0}", null)]
    [TestCase("{'anyOf':[{'required':['a']},{'required':['b']}]}", "{'b':1}", null)]
    [TestCase("{'anyOf':[{'required':['a']}]}", "{}", "\"v\" must validate at least one schema (anyOf)")]
    [TestCase("{'oneOf':[{},{}]}", "1", "(oneOf). Found 2 valid alternatives")]
    [TestCase("{'allOf':[{'minimum':2}]}", "1", "must validate all the schemas (allOf). None validated")]
    [TestCase("{'not':{}}", "1", "\"v\" must not validate the schema (not)")]
    public void Value_IsChecked(string schema, string value, string? expected) =>
        Assert.That(Check(schema, value), expected is null ? Is.Empty : Has.Some.EndsWith(expected));

    [TestCase("[{'k':'a','n':5}]", "[{'k':'b'},{'k':'a','n':5}]", 0)]
    [TestCase("[{'k':'a','n':5}]", "[{'k':'a','n':6}]", 1)]
    [TestCase("[{'k':'a','n':5}]", "[{'k':'a','n':5},{'k':'b','n':5}]", 1)]
    public void Update_MayKeepWhatIsInvalid_ButNotAddToIt(string before, string value, int faults) =>
        Assert.That(Check(Keyed, value, before), Has.Length.EqualTo(faults));

    [Test]
    [Category("Long")]
    public void Check_ThatWouldTakeMinutes_IsGivenUp()
    {
        string schema = $"{{'items':{{'allOf':[{string.Join(',', Enumerable.Repeat("{}", 50_000))}]}}}}";
        Assert.That(
            Check(schema, $"[{string.Join(',', Enumerable.Repeat(1, 200_000))}]"),
            Has.One.Contains("checking it takes too long"));
    }

    [Test]
    public void Defaults_ThatWouldTakeGigabytes_Stop()
    {
        Schema schema = Compile($"{{'items':{{'default':[{string.Join(',', Enumerable.Repeat("{}", 100_000))}]}}}}");
        var value = new DocumentList([.. Enumerable.Repeat(DocumentScalar.Null, 100_000)]);
        SchemaDefaults.Apply(value, schema);
        Assert.That(value.Elements.Count(static element => !element.IsNull), Is.InRange(1, 100));
    }

    [Test]
    public void Parts_AreShared_OnlyIfTheyMeanTheSame()
    {
        var compiler = new SchemaCompiler();
        string[] different =
        [
            Text, "{'type':'string','default':'a'}", "{'type':'string','enum':['a']}",
            "{'type':'string','maxLength':1}",
            "{'type':'string','x-kubernetes-validations':[{'rule':'true'}]}", "{'required':['a']}", "{'not':{}}",
            "{'type':'string','x-kubernetes-validations':[{'rule':'true','reason':'FieldValueForbidden'}]}",
            "{'properties':{'a':{}}}", "{'properties':{'b':{}}}", "{'items':{}}", "{'additionalProperties':{}}",
            "{'anyOf':[{}]}", "{'oneOf':[{}]}", "{'nullable':true}", Keyed,
        ];
        Schema[] first = [.. different.Select(item => Compile(item, compiler))];
        Assert.That(first.Distinct().Count(), Is.EqualTo(different.Length));
        Assert.That(
            different.Select(item => Compile($"{{'description':'Told.',{item[1..]}", compiler)).Zip(
                first, ReferenceEquals),
            Has.All.True);
    }

    [TestCase("date-time", "2026-01-02T03:04:05.6+01:00", "2026-01-02T24:00:00Z")]
    [TestCase("date", "2024-02-29", "2026-02-29")]
    [TestCase("duration", "3 days", "3 fortnights")]
    [TestCase("duration", "1h30m", "90")]
    [TestCase("uri", "https://a.b/c?d", "a.b/c")]
    [TestCase("uri", "/a%20b", "/a%2")]
    [TestCase("uri", "http://a/?b=100%", "http://a:b/")]
    [TestCase("email", "Ann <a@b.c>", "a@b.c>")]
    [TestCase("email", "a@b (Ann)", "Lee, Ann <a@b>")]
    [TestCase("email", "a@[::1]", "a@[1]")]
    [TestCase("ipv6", "::ffff:1.2.3.4", "::ffff:01.2.3.4")]
    [TestCase("duration", "1.s", "1. s")]
    [TestCase("rgbcolor", "rgb(100,20,0)", "rgb(01,2,3)")]
    [TestCase("hostname", "a-b.example.com", "-a.example.com")]
    [TestCase("ipv4", "10.0.0.1", "::1")]
    [TestCase("ipv6", "::1", "10.0.0.1")]
    [TestCase("cidr", "10.0.0.0/8", "10.0.0.0/33")]
    [TestCase("mac", "00:1a:2b:3c:4d:5e", "00:1a-2b:3c:4d:5e")]
    [TestCase("uuid4", "9B1DEB4D-3b7d-4bad-9bdd-2b0d7b3dcb6d", "9b1deb4d-3b7d-1bad-9bdd-2b0d7b3dcb6d")]
    [TestCase("isbn", "0-321-75104-3", "978-0321751042")]
    [TestCase("creditcard", "4111 1111 1111 1111", "4111 1111 1111 1112")]
    [TestCase("rgbcolor", "rgb(0, 10,255)", "rgb(0,10,256)")]
    [TestCase("byte", "YQ==", "YQ")]
    [TestCase("byte", "YR==", "Y===")]
    [TestCase("k8s-short-name", "a-b", "a.b")]
    public void Format_TellsGoodFromBad(string format, string good, string bad)
    {
        Func<string, bool> isValid = StringFormats.Find(format, FeatureSet.Newest)!;
        Assert.That((isValid(good), isValid(bad)), Is.EqualTo((true, false)));
    }

    [TestCase("{'properties':{'kind':{'enum':['B']}}}", true)]
    [TestCase("{'properties':{'apiVersion':{'pattern':'v2$'}}}", true)]
    [TestCase("{'allOf':[{'properties':{'kind':{'maxLength':0}}}]}", true)]
    [TestCase("{'not':{'properties':{'kind':{'enum':['B']}}}}", false)]
    [TestCase("{'properties':{'spec':{'properties':{'kind':{'enum':['B']}}}}}", false)]
    public void Rule_ForTheObjectsType_AppliesToAnUpdateThatChangesNothing(string schema, bool isRefused)
    {
        DocumentNode value =
            SchemaReader.Read(Json("{'apiVersion':'g/v1','kind':'A','spec':{'kind':'A'}}"), Schema.Anything);
        var errors = new FieldFaults();
        ValueRules.Check(value, value, Compile(schema), null, errors);
        Assert.That(errors.Count > 0, Is.EqualTo(isRefused));
    }

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));

    private static Schema Compile(string schema, SchemaCompiler? compiler = null) =>
        (compiler ?? new()).Compile(JsonDocumentReader.Read(Json(schema), JSONSchemaProps.ReadJson, problems: null));

    private static string[] Check(string schema, string value, string? before = null)
    {
        static DocumentNode Read(string json) => SchemaReader.Read(Json($"{{'v':{json}}}"), Schema.Anything);
        var errors = new FieldFaults();
        ValueRules.Check(
            Read(value), before is null ? null : Read(before), Compile(
                $"{{'properties':{{'v':{schema}}}}}"), null, errors);
        return [.. errors.All.Select(static error => error.Message)];
    }
}
