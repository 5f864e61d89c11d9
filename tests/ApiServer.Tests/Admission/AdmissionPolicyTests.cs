using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: a bound policy decides on requests as upstream's does, from the next request on.</summary>
[Category("Long")]
public sealed class AdmissionPolicyTests : AdmissionFixture
{
    private const string Policies = $"{Registration}/validatingadmissionpolicies";
    private const string Bindings = $"{Registration}/validatingadmissionpolicybindings";
    private const string Denied = "ValidatingAdmissionPolicy 'p' with binding 'b' denied request: ";
    private const string Deny = """ "validationActions":["Deny"] """;
    private const string WithMaps = """ "paramKind":{"apiVersion":"v1","kind":"ConfigMap"} """;
    private const string Never = """ "validations":[{"expression":"false"}] """;
    private const string Secrets = $"{Default}/secrets?dryRun=All";
    private const string Secret = """{"metadata":{"name":"s"},"type":"t"}""";

    [OneTimeSetUp]
    public async Task AddParametersAsync()
    {
        await CreateAsync(Maps, """{"metadata":{"name":"one","labels":{"a":"b"}},"data":{"type":"t"}}""");
        await CreateAsync(Maps, """{"metadata":{"name":"two","labels":{"a":"b"}},"data":{"type":"u"}}""");
    }

    [TestCase("""{"expression":"object.type == 't' && oldObject == null && request.dryRun"}""", 201, "")]
    [TestCase("""{"expression":"namespaceObject.metadata.name == 'default'"}""", 201, "")]
    [TestCase("""{"expression":"authorizer.requestResource.check('create').allowed()"}""", 201, "")]
    [TestCase("""{"expression":"!authorizer.serviceAccount('a', 'b').path('/x').check('get').allowed()"}""", 201, "")]
    [TestCase("""{"expression":" false "}""", 422, "failed expression: false")]
    [TestCase("""{"expression":"false","message":"m","reason":"Forbidden"}""", 403, "m")]
    [TestCase("""{"expression":"false","message":"m","messageExpression":"'is ' + variables.b"}""", 422, "is t!")]
    [TestCase("""{"expression":"false","message":"m","messageExpression":"string(object.none)"}""", 422, "m")]
    [TestCase("""{"expression":"object.x == 1"}""", 422,
        "expression 'object.x == 1' resulted in error: no such key: x")]
    public async Task Validation_DecidesWithItsMessage(string validation, int code, string message)
    {
        await BindAsync($$"""
            "validations":[{{validation}}],
            "variables":[{"name":"a","expression":"object.type"},{"name":"b","expression":"variables.a + '!'"}]
            """);
        Reply reply = await SendAsync("POST", Secrets, Secret);
        Assert.That(
            (reply.Code, reply.Message),
            Is.EqualTo((code, code == 201 ? "" : $"secrets \"s\" is forbidden: {Denied}{message}")));
    }

    [TestCase(Never, """ "validationActions":["Warn","Audit"] """, 201, 1)]
    [TestCase(Never, """ "validationActions":["Audit"] """, 201, 0)]
    [TestCase(Never, $$$"""{{{Deny}}},"matchResources":{"objectSelector":{"matchLabels":{"a":"b"} } }""", 201, 0)]
    [TestCase($$"""{{Never}},"matchConditions":[{"name":"c","expression":"object.type != 't'"}]""", Deny, 201, 0)]
    [TestCase(""" "failurePolicy":"Ignore","validations":[{"expression":"object.x == 1"}] """, Deny, 201, 0)]
    [TestCase(""" "auditAnnotations":[{"key":"k","valueExpression":"string(object.x)"}] """, Deny, 422, 0)]
    [TestCase($$"""{{Never}},"paramKind":{"apiVersion":"no.example/v1","kind":"None"}""", Deny, 422, 0)]
    public async Task Binding_AndFailurePolicy_SayWhatFollows(string policy, string binding, int code, int warnings)
    {
        await BindAsync(policy, binding);
        Reply reply = await SendAsync("POST", Secrets, Secret);
        Assert.That((reply.Code, reply.Warnings.Length), Is.EqualTo((code, warnings)), reply.Message);
    }

    [TestCase("s", 201)]
    [TestCase("other", 422)]
    public async Task ExcludedName_IsLeftAlone(string name, int code)
    {
        await BindAsync(Never, $$"""
            {{Deny}},"matchResources":{"excludeResourceRules":[{"apiGroups":[""],"apiVersions":["v1"],
             "resources":["secrets"],"operations":["*"],"resourceNames":["{{name}}"]}]}
            """);
        Assert.That((await SendAsync("POST", Secrets, Secret)).Code, Is.EqualTo(code));
    }

    [TestCase("\"name\":\"one\"", "Deny", "")]
    [TestCase("\"name\":\"two\",\"namespace\":\"default\"", "Deny", "ConfigMap two")]
    [TestCase("\"selector\":{\"matchLabels\":{\"a\":\"b\"}}", "Deny", "ConfigMap two")]
    [TestCase("\"selector\":{\"matchLabels\":{\"a\":\"c\"}}", "Allow", "")]
    [TestCase("\"name\":\"one\",\"namespace\":\"kube-system\"", "Deny", "failed to configure binding: no params found")]
    public async Task Parameters_AreFoundByNameOrLabels(string reference, string action, string message)
    {
        await BindAsync(
            $$"""
            {{WithMaps}},"validations":[{"expression":"object.type == params.data.type",
             "messageExpression":"string(params.kind) + ' ' + params.metadata.name"}]
            """,
            $$"""{{Deny}},"paramRef":{ {{reference}},"parameterNotFoundAction":"{{action}}"}""");
        Assert.That(
            (await SendAsync("POST", Secrets, Secret)).Message,
            message.Length == 0 ? Is.Empty : Does.Contain(Denied + message));
    }

    [Test]
    public async Task Parameters_MayBeOfACustomKind_ThatIsDefinedLater()
    {
        await BindAsync(
            """
            "paramKind":{"apiVersion":"a.example/v1","kind":"Limit"},"validations":[{"expression":"params.most > 1"}]
            """,
            $$"""{{Deny}},"paramRef":{"name":"l","parameterNotFoundAction":"Deny"}""");
        Assert.That((await SendAsync("POST", Secrets, Secret)).Message, Does.Contain("failed to find resource"));
        await CreateAsync("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", """
            {"metadata":{"name":"limits.a.example"},"spec":{"group":"a.example","scope":"Cluster",
             "names":{"kind":"Limit","plural":"limits"},"versions":[{"name":"v1","served":true,"storage":true,
             "schema":{"openAPIV3Schema":{"type":"object","properties":{"most":{"type":"integer","default":2}}}}}]}}
            """);
        await UntilAsync(async () => (await SendAsync("POST", "/apis/a.example/v1/limits", """
            {"apiVersion":"a.example/v1","kind":"Limit","metadata":{"name":"l"}}
            """)).Code == 201);
        await CreateAsync(Secrets, Secret);
    }

    [Test]
    public async Task Messages_OfValidationsThatPass_CountAgainstTheBudget()
    {
        const string Costly =
            """{"expression":"true","messageExpression":"string(object.type.contains(object.type))"}""";
        await BindAsync($$""" "validations":[{{string.Join(',', Enumerable.Repeat(Costly, 14))}}] """);
        Reply reply =
            await SendAsync("POST", Secrets, $$"""{"metadata":{"name":"s"},"type":"{{new string('t', 9000)}}"}""");
        Assert.That(reply.Message, Does.Contain($"{Denied}failed messageExpression: validation failed due to running"));
    }

    [Test]
    public async Task Expression_ThatWouldRunForMinutes_IsStopped()
    {
        string loops = "true";
        for (int depth = 0; depth < 10; depth++)
        {
            loops = $"[0,1,2,3,4,5,6,7,8,9].all(x{depth}, {loops})";
        }

        await BindAsync($$""" "validations":[{"expression":"{{loops}}"}] """);
        Assert.That((await SendAsync("POST", Secrets, Secret)).Message, Does.Contain("cost limit exceeded"));
    }

    [Test]
    public async Task Status_WarnsOfTypeErrors_InEachGeneration()
    {
        async Task<string> WarningsAsync(int generation)
        {
            JsonNode? status = null;
            await UntilAsync(async () => generation ==
                (int?)(status = (await SendAsync("GET", $"{Policies}/p")).Body["status"])?["observedGeneration"]);
            return string.Join('|', (status!["typeChecking"]!["expressionWarnings"]?.AsArray() ?? [])
                .Select(static item => $"{item!["fieldRef"]} {((string)item["warning"]!).Split('\n')[0]}"));
        }

        await BindAsync(""" "validations":[{"expression":"object.metadata.labels.a == object.type"}] """);
        Assert.That(await WarningsAsync(1), Is.Empty);
        await SendAsync("PATCH", $"{Policies}/p", """{"spec":{"validations":[{"expression":"object.typo == 1"}]}}""");
        Assert.That(
            await WarningsAsync(2),
            Is.EqualTo("spec.validations[0].expression /v1, Kind=Secret: ERROR: <input>:1:7: undefined field 'typo'"));
    }

    [Test]
    public async Task Parameters_MustBeReadable_ForWhoeverChoosesThem()
    {
        const string Rbac = "/apis/rbac.authorization.k8s.io/v1";
        await CreateAsync($"{Rbac}/clusterroles", """
            {"metadata":{"name":"author"},
             "rules":[{"apiGroups":["admissionregistration.k8s.io"],"resources":["*"],"verbs":["*"]}]}
            """);
        await CreateAsync($"{Rbac}/clusterrolebindings", """
            {"metadata":{"name":"author"},"roleRef":{"kind":"ClusterRole","name":"author"},
             "subjects":[{"kind":"User","name":"guest"}]}
            """);
        await BindAsync($"{Never},{WithMaps}");
        Reply policy =
            await SendAsync("PATCH", $"{Policies}/p", """{"spec":{"paramKind":{"kind":"Secret"}}}""", "guest");
        Reply binding = await SendAsync("PATCH", $"{Bindings}/b", """
            {"spec":{"paramRef":{"name":"one","parameterNotFoundAction":"Deny"}}}
            """, "guest");
        Reply label = await SendAsync("PATCH", $"{Policies}/p", """{"metadata":{"labels":{"a":"b"}}}""", "guest");
        Assert.That(policy.Message, Does.Contain("spec.paramKind: Forbidden: user guest must have \"get\" permission"));
        Assert.That(binding.Message, Does.Contain("spec.paramRef: Forbidden: user guest does not have \"get\""));
        Assert.That(label.Code, Is.EqualTo(200));
    }

    private async Task BindAsync(string policy, string binding = Deny)
    {
        await CreateAsync(Policies, $$"""
            {"metadata":{"name":"p"},"spec":{ {{policy}},"matchConstraints":{"resourceRules":
             [{"apiGroups":[""],"apiVersions":["v1"],"resources":["secrets"],"operations":["*"]}]} } }
            """);
        await CreateAsync(Bindings, $$"""{"metadata":{"name":"b"},"spec":{"policyName":"p",{{binding}} } }""");
    }
}
