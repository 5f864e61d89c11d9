using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Extensions;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: a bound mutating policy changes objects as upstream's does, from the next request on.</summary>
[Category("Long")]
public sealed class MutatingPolicyTests : AdmissionFixture
{
    private const string Policies = $"{Registration}/mutatingadmissionpolicies";
    private const string Pods = $"{Default}/pods?dryRun=All";
    private const string Pod = $$"""{"metadata":{"name":"p"},{{PodSpec}} }""";
    private const string Label = "Object{metadata: Object.metadata{labels: ";

    [TestCase("Object{spec: Object.spec{priorityClassName: ''}}", "spec.containers.0.name", "c")]
    [TestCase($"{Label}{{'in': namespaceObject.metadata.name + variables.mark}}}}}}", "metadata.labels.in", "default2")]
    [TestCase("Object{spec: Object.spec{?hostname: object.metadata.?name}}", "spec.hostname", "p")]
    [TestCase("Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', tty: true}]}}",
        "spec.containers.0.image", "i")]
    [TestCase("Object{spec: Object.spec{initContainers: [Object.spec.initContainers{name: 's', image: 's:1'}]}}",
        "spec.initContainers.0.imagePullPolicy", "IfNotPresent")]
    [TestCase("[JSONPatch{op: 'add', path: '/metadata/labels', value: {}},"
        + " JSONPatch{op: 'add', path: '/metadata/labels/' + jsonpatch.escapeKey('a/b'), value: 'c'}]",
        "metadata.labels.a/b", "c")]
    [TestCase("[JSONPatch{op: 'test', path: '/metadata/name', value: 'other'},"
        + " JSONPatch{op: 'replace', path: '/spec/containers/0/image', value: 'j'}]", "spec.containers.0.image", "i")]
    public async Task Mutation_ChangesTheObject(string expression, string path, string value)
    {
        await BindAsync("p", expression, """ "variables":[{"name":"mark","expression":"'2'"}], """);
        JsonNode? found = path.Split('.').Aggregate(
            (JsonNode?)await CreateAsync(Pods, Pod),
            static (node, step) => int.TryParse(step, out int index) ? node?[index] : node?[step]);
        Assert.That((string?)found, Is.EqualTo(value));
    }

    [TestCase("Object{spec: Object.spec{hostname: object.none}}", "resulted in error: no such key: none")]
    [TestCase("Object{spec: Object.status{}}", "unexpected type name \"Object.status\", expected \"Object.spec\"")]
    [TestCase("Object{spec: Object.spec{none: 1}}", ".spec.none: field not declared in schema")]
    [TestCase("Object{spec: Object.spec{containers: [Object.spec.containers{name: 'c', args: ['a']}]}}",
        "may not mutate atomic arrays, maps or structs: .spec.containers[0].args")]
    [TestCase("Object{spec: Object.spec{volumes: [{'name': dyn('v'), "
        + "'downwardAPI': dyn({'items': [{'fieldRef': {'fieldPath': 'p'}}]})}]}}",
        "structs: .spec.volumes[0].downwardAPI.items, .spec.volumes[0].downwardAPI.items[0].fieldRef")]
    [TestCase("Object{spec: Object.spec{overhead: {'cpu': 'abc'}}}", "quantities must match")]
    [TestCase("Object{spec: Object.spec{hostname: null}}", "hostname is null")]
    [TestCase($"{Label}{{'a': null}}}}}}", "a is null")]
    [TestCase("Object{spec: Object.spec{hostname: b'abc'}}", "bytes cannot be part of an ApplyConfiguration")]
    [TestCase("[JSONPatch{op: 'remove', path: '/spec/none'}]", "JSON Patch: ")]
    [TestCase("[JSONPatch{op: 'add', path: '/a', value: [lists.range(3000)].map(x, x.map(y, x))}]", "larger than")]
    public async Task Failure_DeniesTheRequest_UnlessItIsIgnored(string expression, string reason)
    {
        await BindAsync("p", expression);
        Reply reply = await SendAsync("POST", Pods, Pod);
        Assert.That((reply.Code, (string?)reply.Body["reason"]), Is.EqualTo((403, "Invalid")));
        Assert.That(reply.Message, Does.StartWith("policy 'p' with binding 'p' denied request: ").And.Contain(reason));

        await SendAsync("PATCH", $"{Policies}/p", """{"spec":{"failurePolicy":"Ignore"}}""");
        await CreateAsync(Pods, Pod);
    }

    [TestCase("1", "must evaluate to Object but got int")]
    [TestCase("[Object{}]", "must evaluate to list(JSONPatch) but got list(Object)")]
    [TestCase("[JSONPatch{op: 1}]", "expected type of field 'op' is 'string' but provided type is 'int'")]
    [TestCase("Other{}", "undeclared reference to 'Other'")]
    public async Task Policy_WithAWrongExpression_IsRefused(string expression, string reason) =>
        Assert.That((await SendAsync("POST", Policies, PolicyOf("p", expression))).Message, Does.Contain(reason));

    [TestCase("Never", "none")]
    [TestCase("IfNeeded", "webhook")]
    public async Task Policy_SeesWhatAWebhookChangesAfterIt_IfItAsks(string reinvocation, string seen)
    {
        await BindAsync("p", $"{Label}{{'seen': object.spec.?hostname.orValue('none')}}}}}}");
        await SendAsync("PATCH", $"{Policies}/p", $$"""{"spec":{"reinvocationPolicy":"{{reinvocation}}"} }""");
        await AddAsync(
            Mutating, "m", Rule("pods"), Patch("""[{"op":"add","path":"/spec/hostname","value":"webhook"}]"""));
        Assert.That((string?)(await CreateAsync(Pods, Pod))["metadata"]!["labels"]!["seen"], Is.EqualTo(seen));
    }

    [TestCase("Never", "x")]
    [TestCase("IfNeeded", "xx")]
    public async Task Policy_SeesItsOwnChange_IfItAsks(string reinvocation, string hostname)
    {
        await BindAsync("p", "Object{spec: Object.spec{hostname: object.spec.?hostname.orValue('') + 'x'}}");
        await SendAsync("PATCH", $"{Policies}/p", $$"""{"spec":{"reinvocationPolicy":"{{reinvocation}}"} }""");
        Assert.That((string?)(await CreateAsync(Pods, Pod))["spec"]!["hostname"], Is.EqualTo(hostname));
    }

    [Test]
    public async Task Mutation_MaySetAnAtomicValue_OfAMap()
    {
        await Api.InstallAsync(TestDefinitions.Define(
            "lists",
            """{"all":{"type":"object","additionalProperties":{"type":"array","items":{"type":"string"}}}}"""));
        await BindAsync("p", "Object{spec: Object.spec{all: {'a': ['b']}}}");
        await SendAsync(
            "PATCH", $"{Policies}/p", $$"""{"spec":{"matchConstraints":{"resourceRules":{{Rule("widgets")}} } } }""");
        JsonNode made = await CreateAsync(TestDefinitions.Widgets("lists"), TestDefinitions.Widget("lists", "w", "{}"));
        Assert.That(made["spec"]!.ToJsonString(), Is.EqualTo("""{"all":{"a":["b"]}}"""));
    }

    [Test]
    public async Task Policy_RunsForEachParameter_ThatMeetsItsConditions()
    {
        foreach (string name in new[] { "one", "two", "three" })
        {
            await CreateAsync(Maps, $$"""{"metadata":{"name":"{{name}}","labels":{"for":"p"} } }""");
        }

        await BindAsync(
            "p",
            $"{Label}{{string(params.metadata.name): 'x'}}}}}}",
            """
            "paramKind":{"apiVersion":"v1","kind":"ConfigMap"},
            "matchConditions":[{"name":"short","expression":"params.metadata.name.size() == 3"}],
            """,
            ""","paramRef":{"selector":{"matchLabels":{"for":"p"}},"parameterNotFoundAction":"Deny"}""");
        JsonNode labels = (await CreateAsync(Pods, Pod))["metadata"]!["labels"]!;
        Assert.That(labels.AsObject().Select(static label => label.Key), Is.EquivalentTo(["one", "two"]));
        Assert.That(await ReadMetricsAsync(), Does.Contain("apiserver_mutating_admission_policy_check_total{"));
    }

    private static string PolicyOf(string name, string expression, string more = "")
    {
        (string type, string field) =
            expression.StartsWith('[') ? ("JSONPatch", "jsonPatch") : ("ApplyConfiguration", "applyConfiguration");
        return $$"""
            {"metadata":{"name":"{{name}}"},"spec":{ {{more}} "reinvocationPolicy":"Never",
             "matchConstraints":{"resourceRules":{{Rule("pods")}} },
             "mutations":[{"patchType":"{{type}}",
               "{{field}}":{"expression":{{JsonSerializer.Serialize(expression)}} } }]} }
            """;
    }

    private async Task BindAsync(string name, string expression, string policy = "", string binding = "")
    {
        await CreateAsync(Policies, PolicyOf(name, expression, policy));
        await CreateAsync(
            $"{Registration}/mutatingadmissionpolicybindings",
            $$"""{"metadata":{"name":"{{name}}"},"spec":{"policyName":"{{name}}"{{binding}} } }""");
    }
}
