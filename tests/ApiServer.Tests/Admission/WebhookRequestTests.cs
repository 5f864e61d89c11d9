using System.Text;
using System.Text.Json.Nodes;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>Goal: a webhook gets the requests that it wants, once, and as upstream shows them.</summary>
public sealed class WebhookRequestTests : AdmissionFixture
{
    private const string Denial = "\"allowed\":false";
    private const string Deployments = "/apis/apps/v1/namespaces/default/deployments";

    [OneTimeSetUp]
    public async Task AddObjectsAsync()
    {
        await CreateAsync($"{Default}/serviceaccounts", """{"metadata":{"name":"s"}}""");
        await CreateAsync($"{Default}/pods", $$"""{"metadata":{"name":"p"},{{PodSpec}} }""");
        await CreateAsync(Deployments, $$"""
            {"metadata":{"name":"d"},"spec":{"selector":{"matchLabels":{"a":"b"} },
             "template":{"metadata":{"labels":{"a":"b"} },{{PodSpec}} } } }
            """);
    }

    [Test]
    public async Task NewObject_HasNoNameForMutatingWebhooks_AndHasOneForValidatingOnes()
    {
        await AddAsync(Mutating, "m", Rule("configmaps"));
        await AddAsync(Validating, "v", Rule("configmaps"), more: """{"admissionReviewVersions":["v9","v1beta1"]}""");
        JsonNode made = await CreateAsync($"{Maps}?dryRun=All&fieldManager=me", Unnamed);
        Assert.That(Requests, Has.Length.EqualTo(2));
        (JsonObject early, JsonNode late) = (Requests[0].AsObject(), Requests[1]);
        JsonObject metadata = early["object"]!["metadata"]!.AsObject();
        Assert.Multiple(() =>
        {
            Assert.That(
                metadata.Select(static pair => pair.Key).Except(["managedFields"]),
                Is.EqualTo(["generateName", "namespace"]));
            Assert.That($"{early["name"]}|{early["operation"]}|{early["dryRun"]}", Is.EqualTo("|CREATE|true"));
            Assert.That(
                $"{early["options"]!["kind"]} {early["options"]!["fieldManager"]}", Is.EqualTo("CreateOptions me"));
            Assert.That(early.ContainsKey("oldObject") && early["oldObject"] is null, Is.True);
            Assert.That((string)late["name"]!, Is.EqualTo((string)made["metadata"]!["name"]!));
            Assert.That((string)late["object"]!["metadata"]!["uid"]!, Is.EqualTo((string)made["metadata"]!["uid"]!));
            Assert.That((string)late.Parent!["apiVersion"]!, Is.EqualTo("admission.k8s.io/v1beta1"));
        });
    }

    [TestCase("PATCH", $"{Default}/pods/p", "{}", "UPDATE pods/ Pod Pod UpdateOptions")]
    [TestCase("PATCH", $"{Default}/pods/p/status", "{}", "UPDATE pods/status Pod Pod UpdateOptions")]
    [TestCase("PATCH", $"{Deployments}/d/scale", "{}", "UPDATE deployments/scale Scale Scale UpdateOptions")]
    [TestCase("DELETE", $"{Default}/pods/p", null, "DELETE pods/  Pod DeleteOptions")]
    [TestCase("DELETE", $"{Default}/serviceaccounts", null, "DELETE serviceaccounts/  ServiceAccount DeleteOptions")]
    [TestCase("POST", $"{Default}/pods/p/eviction", """{"metadata":{"name":"p"}}""",
        "CREATE pods/eviction Eviction  CreateOptions")]
    [TestCase("POST", $"{Default}/pods/p/eviction", """{"apiVersion":"policy/v1beta1","metadata":{"name":"p"}}""",
        "CREATE pods/eviction Eviction  CreateOptions")]
    [TestCase("POST", $"{Default}/pods/p/binding", """{"metadata":{"name":"p"}}""",
        "CREATE pods/binding Binding  CreateOptions")]
    [TestCase("POST", $"{Default}/bindings", """{"metadata":{"name":"p"}}""",
        "CREATE bindings/ Binding  CreateOptions")]
    [TestCase("POST", $"{Default}/serviceaccounts/s/token", "{}",
        "CREATE serviceaccounts/token TokenRequest  CreateOptions")]
    [TestCase("GET", $"{Default}/pods/p/exec?command=ls", null, "CONNECT pods/exec PodExecOptions  ")]
    [TestCase("POST", $"{Default}/pods/p/attach", null, "CONNECT pods/attach PodAttachOptions  ")]
    [TestCase("POST", $"{Default}/pods/p/portforward", null, "CONNECT pods/portforward PodPortForwardOptions  ")]
    [TestCase("GET", $"{Default}/services/hook/proxy/a", null, "CONNECT services/proxy ServiceProxyOptions  ")]
    public async Task Request_OfAnyKind_IsShownOnce_AndCanBeDenied(
        string method, string path, string? body, string expected)
    {
        await AddAsync(Validating, "v", Rule("*/*"), Denial);
        Reply reply = await SendAsync(method, path, body);
        Assert.That(
            (reply.Code, reply.Message),
            Is.EqualTo((400, "admission webhook \"v.example.com\" denied the request without explanation")));
        Assert.That(
            Requests.Select(
                static request => $"{request["operation"]} {request["resource"]!["resource"]}/{request["subResource"]} "
                + $"{request["object"]?["kind"]} {request["oldObject"]?["kind"]} {request["options"]?["kind"]}"),
            Is.EqualTo([expected]));
    }

    [Test]
    public async Task TokenRequest_IsShownWithItsDefaults()
    {
        await AddAsync(Validating, "v", Rule("*/token"));
        JsonNode made = await CreateAsync($"{Default}/serviceaccounts/s/token", "{}");
        JsonNode shown = Requests.Single()["object"]!;
        Assert.That((int?)shown["spec"]!["expirationSeconds"], Is.EqualTo(3600));
        Assert.That(
            shown["spec"]!["audiences"]?.ToJsonString(), Is.EqualTo(made["spec"]!["audiences"]!.ToJsonString()));
        Assert.That(
            $"{shown["metadata"]!["name"]} {made["metadata"]!["managedFields"]?[0]!["subresource"]}",
            Is.EqualTo("s token"));
    }

    [TestCase("", 30)]
    [TestCase("&gracePeriodSeconds=5", 5)]
    public async Task Options_AreOfTheMetaGroup_AndShowTheGracePeriodThatApplies(string query, int expected)
    {
        await CreateAsync($"{Default}/pods", $$"""
            {"metadata":{"name":"g{{expected}}"},"spec":{"nodeName":"n","containers":[{"name":"a","image":"a"}]} }
            """);
        await AddAsync(Validating, "v", Rule("pods"));
        await SendAsync("DELETE", $"{Default}/pods/g{expected}?dryRun=All{query}", null);
        JsonNode options = Requests.Single()["options"]!;
        Assert.That(
            ((string?)options["apiVersion"], (int?)options["gracePeriodSeconds"]),
            Is.EqualTo(("meta.k8s.io/v1", expected)));
    }

    [Test]
    public async Task CollectionDelete_HasNoName_OutsideOfTheOldObject()
    {
        await AddAsync(Validating, "v", Rule("deployments"));
        await SendAsync("DELETE", $"{Deployments}?dryRun=All");
        Assert.That(
            Requests.Select(static request => $"{request["name"]}|{request["oldObject"]!["metadata"]!["name"]}"),
            Is.EqualTo(["|d"]));
    }

    [Test]
    public async Task Deletion_ThatIsPendingOrMissesItsPrecondition_IsNotShown()
    {
        await CreateAsync($"{Default}/pods", """
            {"metadata":{"name":"twice"},"spec":{"nodeName":"n","containers":[{"name":"a","image":"a"}]} }
            """);
        await CreateAsync("/api/v1/namespaces", """{"metadata":{"name":"twice"}}""");
        await AddAsync(Mutating, "m", Rule("*", "DELETE"));
        foreach (string path in (string[])[$"{Default}/pods/twice", "/api/v1/namespaces/twice"])
        {
            await SendAsync("DELETE", path, """{"preconditions":{"uid":"other"}}""");
            await SendAsync("DELETE", path);
            await SendAsync("DELETE", path);
        }

        Assert.That(
            Requests.Select(
                static request => $"{request["kind"]!["kind"]} {request["options"]!["gracePeriodSeconds"]}"),
            Is.EqualTo(["Pod 30", "Namespace "]));
    }

    [Test]
    public async Task Update_WithoutAVersion_IsShownWithTheStoredOne()
    {
        await AddAsync(Validating, "v", Rule("*/scale"));
        await SendAsync(
            "PUT", $"{Deployments}/d/scale?dryRun=All", """{"metadata":{"name":"d"},"spec":{"replicas":8}}""");
        Assert.That((string?)Requests.Single()["object"]!["metadata"]!["resourceVersion"], Is.Not.Null);
    }

    [Test]
    public async Task Eviction_IsNoDeletionAndNoUpdate_AndLogsAreNoConnection()
    {
        await CreateAsync($"{Default}/pods", $$"""{"metadata":{"name":"e"},{{PodSpec}} }""");
        await AddAsync(Validating, "v", Rule("*/*"));
        (await Api.Admin.GetAsync($"{Default}/pods/e/log")).Dispose();
        await CreateAsync($"{Default}/pods/e/binding", """{"metadata":{"name":"e"},"target":{"name":"n"}}""");
        await CreateAsync($"{Default}/pods/e/eviction", """{"metadata":{"name":"e"}}""");
        Assert.That(
            Requests.Select(static request => (string?)request["subResource"]), Is.EqualTo(["binding", "eviction"]));
    }

    [TestCase("configmaps", "{}", true)]
    [TestCase("configmaps/*", "{}", true)]
    [TestCase("*/status", "{}", false)]
    [TestCase("secrets", "{}", false)]
    [TestCase("*", """{"rules":[]}""", false)]
    [TestCase("*", """{"objectSelector":{"matchLabels":{"a":"b"}}}""", true)]
    [TestCase("*", """{"objectSelector":{"matchLabels":{"a":"c"}}}""", false)]
    [TestCase("*", """{"namespaceSelector":{"matchLabels":{"kubernetes.io/metadata.name":"default"}}}""", true)]
    [TestCase("*", """{"namespaceSelector":{"matchLabels":{"a":"b"}}}""", false)]
    [TestCase("*", """{"matchConditions":[{"name":"c","expression":"object.metadata.labels.a == 'b'"}]}""", true)]
    [TestCase("*", """{"matchConditions":[{"name":"c","expression":"request.operation != 'CREATE'"}]}""", false)]
    [TestCase("*", """
        {"matchConditions":[{"name":"c","expression":"object.none == 1"},{"name":"d","expression":"false"}]}
        """, false)]
    [TestCase("*", """
        {"rules":[{"apiGroups":["*"],"apiVersions":["*"],"resources":["*"],"operations":["*"],"scope":"Cluster"}]}
        """, false)]
    public async Task Webhook_GetsOnlyWhatItWants(string resource, string more, bool isCalled)
    {
        await AddAsync(Validating, "v", Rule(resource), more: more);
        await CreateAsync(Maps, """{"metadata":{"generateName":"a-","labels":{"a":"b"}}}""");
        Assert.That(Requests, Has.Length.EqualTo(isCalled ? 1 : 0));
    }

    [TestCase("Fail", 403)]
    [TestCase("Ignore", 201)]
    public async Task MatchCondition_WithAnError_FollowsTheFailurePolicy(string policy, int code)
    {
        await AddAsync(Mutating, "m", Rule("*"), Denial, $$"""
            {"failurePolicy":"{{policy}}","matchConditions":[{"name":"c","expression":"object.none == 1"}]}
            """);
        Assert.That((await SendAsync("POST", Maps, Unnamed)).Code, Is.EqualTo(code));
    }

    [Test]
    public async Task Namespace_IsSelectedByItsOwnLabels_AndTheirChangeCountsAtOnce()
    {
        const string Space = "/api/v1/namespaces/n";
        await AddAsync(Validating, "v", Rule("*"), more: """{"namespaceSelector":{"matchLabels":{"a":"b"}}}""");
        await CreateAsync("/api/v1/namespaces", """{"metadata":{"name":"n"}}""");
        await CreateAsync($"{Space}/configmaps", Unnamed);
        await SendAsync("PATCH", Space, """{"metadata":{"labels":{"a":"b"}}}""");
        await CreateAsync($"{Space}/configmaps", Unnamed);
        Assert.That(
            Requests.Select(static request => $"{request["kind"]!["kind"]} {request["namespace"]}"),
            Is.EqualTo(["Namespace n", "ConfigMap n"]));
    }

    [TestCase("Equivalent", 7)]
    [TestCase("Exact", 2)]
    public async Task OtherVersion_IsConvertedForTheWebhook_AndBack(string policy, int expected)
    {
        await AddAsync(
            Mutating,
            "m",
            Rule("horizontalpodautoscalers", version: "v1"),
            Patch("""[{"op":"replace","path":"/spec/maxReplicas","value":7}]"""),
            $$"""{"matchPolicy":"{{policy}}"}""");
        JsonNode made = await CreateAsync("/apis/autoscaling/v2/namespaces/default/horizontalpodautoscalers", """
            {"metadata":{"generateName":"h"},
             "spec":{"maxReplicas":2,"scaleTargetRef":{"apiVersion":"apps/v1","kind":"Deployment","name":"d"}}}
            """);
        Assert.That((int)made["spec"]!["maxReplicas"]!, Is.EqualTo(expected));
        Assert.That(
            Requests.Select(
                static request => $"{request["object"]!["apiVersion"]} {request["requestKind"]!["version"]}"),
            Is.EqualTo(policy == "Exact" ? [] : (string[])["autoscaling/v1 v2"]));
    }

    [Test]
    public async Task CustomResource_IsShownInTheWantedVersion_AndPrunedAfterThePatch()
    {
        const string Version = """
            "served":true,"schema":{"openAPIV3Schema":{"type":"object","properties":{"size":{"type":"integer"}}}}
            """;
        const string Boats = "/apis/sea.example/v2/boats";
        await CreateAsync("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", $$"""
            {"metadata":{"name":"boats.sea.example"},"spec":{"group":"sea.example","scope":"Cluster",
             "names":{"kind":"Boat","plural":"boats"},
             "versions":[{"name":"v1","storage":false,{{Version}} },{"name":"v2","storage":true,{{Version}} }]} }
            """);
        await UntilAsync(async () => (await SendAsync("GET", Boats)).Code == 200);
        await AddAsync(Mutating, "m", Rule("boats", version: "v1"), Patch("""
            [{"op":"add","path":"/size","value":3},{"op":"add","path":"/unknown","value":1}]
            """));
        JsonNode made =
            await CreateAsync(Boats, """{"apiVersion":"sea.example/v2","kind":"Boat","metadata":{"name":"b"}}""");
        Assert.That(
            $"{Requests.Single()["object"]!["apiVersion"]} {made["apiVersion"]} {made["size"]} {made["unknown"]}",
            Is.EqualTo("sea.example/v1 sea.example/v2 3 "));
    }

    [Test]
    public async Task Version_ThatIsNoLongerServed_StillBringsItsWebhook()
    {
        const string Schema = """ "schema":{"openAPIV3Schema":{"type":"object"}} """;
        const string Rafts = "/apis/sea.example/v2/rafts";
        await CreateAsync("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", $$"""
            {"metadata":{"name":"rafts.sea.example"},"spec":{"group":"sea.example","scope":"Cluster",
             "names":{"kind":"Raft","plural":"rafts"},
             "versions":[{"name":"v1","served":false,"storage":false,{{Schema}} },
              {"name":"v2","served":true,"storage":true,{{Schema}} }]} }
            """);
        await UntilAsync(async () => (await SendAsync("GET", Rafts)).Code == 200);
        await AddAsync(Mutating, "m", Rule("rafts", version: "v1"), Patch("""
            [{"op":"add","path":"/metadata/labels","value":{"a":"b"}}]
            """));
        JsonNode made =
            await CreateAsync(Rafts, """{"apiVersion":"sea.example/v2","kind":"Raft","metadata":{"name":"r"}}""");
        Assert.That(
            Requests.Select(static request => $"{request["object"]!["apiVersion"]}"), Is.EqualTo(["sea.example/v1"]));
        Assert.That($"{made["apiVersion"]} {made["metadata"]!["labels"]!["a"]}", Is.EqualTo("sea.example/v2 b"));
    }

    [Test]
    public async Task Ingress_HasTheDefaultClass_BeforeWebhooksSeeIt()
    {
        const string Group = "/apis/networking.k8s.io/v1";
        await CreateAsync($"{Group}/ingressclasses", """{"metadata":{"name":"a"},"spec":{"controller":"a.b/c"}}""");
        await CreateAsync($"{Group}/ingressclasses", """
            {"metadata":{"name":"b","annotations":{"ingressclass.kubernetes.io/is-default-class":"true"}},
             "spec":{"controller":"a.b/c"}}
            """);
        await AddAsync(Mutating, "m", Rule("ingresses"));
        await CreateAsync($"{Group}/namespaces/default/ingresses", """
            {"metadata":{"name":"i"},"spec":{"rules":[{"host":"a.example"}]}}
            """);
        Assert.That((string?)Requests.Single()["object"]!["spec"]!["ingressClassName"], Is.EqualTo("b"));
    }

    [Test]
    public async Task Warning_MayBeLong_AndHaveAnyLetters()
    {
        string text = $"→ {new string('x', 300)}";
        await AddAsync(Validating, "v", Rule("configmaps"), $"\"allowed\":true,\"warnings\":[\"{text}\",\"\"]");
        Assert.That(
            (await SendAsync("POST", Maps, Unnamed)).Warnings
                .Select(static warning => Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(warning))),
            Is.EqualTo([$"\"{text}\""]));
    }

    [Test]
    public async Task Warnings_BeyondTheLimit_AreAllTruncated()
    {
        string texts =
            string.Join(',', Enumerable.Range(0, 20).Select(static index => $"\"{index}{new string('x', 400)}\""));
        await AddAsync(Validating, "v", Rule("configmaps"), $"\"allowed\":true,\"warnings\":[{texts}]");
        Assert.That(
            (await SendAsync("POST", Maps, Unnamed)).Warnings.Select(static warning => warning.Trim('"').Length),
            Is.EqualTo(Enumerable.Repeat(256, 16)));
    }

    [Test]
    public async Task Status_OfAFailedCall_ReachesTheClient()
    {
        Hook.Serve("/v", static (_, call) =>
        {
            (call.Response.StatusCode, call.Response.ContentType) = (403, "application/json");
            return call.Response.Body.WriteAsync("""{"kind":"Status","status":"Failure","message":"why"}"""u8.ToArray())
                .AsTask();
        });
        await RegisterAsync(Validating, "v", Rule("configmaps"));
        Assert.That((await SendAsync("POST", Maps, Unnamed)).Message, Does.EndWith("failed to call webhook: why"));
    }

    /// <summary>Rust's kube sends numbers, and some base64 encoders break lines. Go reads both.</summary>
    [TestCase(true)]
    [TestCase(false)]
    public async Task Patch_MayBeAListOfBytes_OrLinesOfBase64(bool isList)
    {
        byte[] patch = """[{"op":"add","path":"/data","value":{"a":"long enough for a second line"}}]"""u8.ToArray();
        string lines = Convert.ToBase64String(patch, Base64FormattingOptions.InsertLineBreaks);
        string sent = isList ? $"[{string.Join(',', patch)}]" : $"\"{lines.ReplaceLineEndings("\\n")}\\n\"";
        await AddAsync(Mutating, "m", Rule("configmaps"), $$"""
            "allowed":true,"status":{},"patchType":"JSONPatch","patch":{{sent}}
            """);
        Assert.That((string?)(await CreateAsync(Maps, Unnamed))["data"]!["a"], Does.StartWith("long"));
    }

    [Test]
    public async Task Scale_AndTheOptionsOfAConnection_CanBeChanged()
    {
        await AddAsync(Mutating, "a", Rule("*/scale"), Patch("""[{"op":"add","path":"/spec/replicas","value":4}]"""));
        await AddAsync(Mutating, "b", Rule("*/exec"), Patch("""[{"op":"add","path":"/container","value":"z"}]"""));
        await SendAsync("PATCH", $"{Deployments}/d/scale", """{"spec":{"replicas":9}}""");
        Assert.That((int)(await SendAsync("GET", $"{Deployments}/d")).Body["spec"]!["replicas"]!, Is.EqualTo(4));
        Assert.That(
            (await SendAsync("POST", $"{Default}/pods/p/exec?command=ls")).Message,
            Is.EqualTo("container z is not valid for pod p"));
    }

    [Test]
    public async Task RepeatedOwner_FromClientOrWebhook_IsStoredOnce()
    {
        const string Owner = """{"apiVersion":"v1","kind":"Pod","name":"p","uid":"u","controller":true}""";
        const string Other = """{"apiVersion":"v1","kind":"Pod","name":"q","uid":"v"}""";
        Reply sent = await SendAsync("POST", Maps, $$"""
            {"metadata":{"name":"owned","ownerReferences":[{{Owner}},{{Other}},{{Owner}}]} }
            """);
        await AddAsync(Mutating, "m", Rule("configmaps"), Patch($$"""
            [{"op":"add","path":"/metadata/ownerReferences/-","value":{{Other}} }]
            """));
        Reply patched = await SendAsync("PATCH", $"{Maps}/owned", "{}");
        foreach (Reply reply in (Reply[])[sent, patched])
        {
            Assert.That(reply.Message, Is.Empty);
            Assert.That(
                reply.Body["metadata"]!["ownerReferences"]!.AsArray().Select(static item => (string?)item!["uid"]),
                Is.EqualTo(["u", "v"]));
            Assert.That(reply.Warnings, Has.One.Contains("duplicate entries"));
        }
    }

    [Test]
    public async Task Change_BringsDefaults_TheServersPlugins_AndThoseThatAskForIt_Again()
    {
        const string Again = """{"reinvocationPolicy":"IfNeeded"}""";
        await AddAsync(Mutating, "a", Rule("pods"), more: Again);
        await AddAsync(Mutating, "b", Rule("pods"), Patch("""
            [{"op":"add","path":"/spec/containers/-","value":{"name":"side","image":"i"}}]
            """));
        await AddAsync(Mutating, "c", Rule("pods"));
        await AddAsync(Mutating, "d", Rule("pods"), more: Again);
        JsonNode made = await CreateAsync($"{Default}/pods", $$"""{"metadata":{"name":"r"},{{PodSpec}} }""");
        Assert.Multiple(() =>
        {
            Assert.That(string.Concat(Hook.Calls.Select(static call => call.Path)), Is.EqualTo("/a/b/c/d/a/d"));
            Assert.That(
                (string?)Requests[2]["object"]!["spec"]!["containers"]![1]!["imagePullPolicy"], Is.EqualTo("Always"));
            Assert.That(made["spec"]!["containers"]![1]!["volumeMounts"]!.AsArray(), Has.Count.EqualTo(1));
        });
    }

    [Test]
    public async Task Attempt_ThatTheWriterRepeatsForItsOwnReason_CallsNoWebhookAgain()
    {
        const string Pod = $$"""{"metadata":{"generateName":"a-"},{{PodSpec}} }""";
        await CreateAsync($"{Default}/pods", Pod);
        // What the plugins remember of the namespace is stale now.
        await SendAsync("PATCH", Default, """{"metadata":{"labels":{"changed":"yes"}}}""");
        await AddAsync(Mutating, "m", Rule("pods"), Patch("""[{"op":"add","path":"/spec/hostname","value":"h"}]"""));
        await RegisterAsync(Validating, "v", Rule("pods"));
        Hook.Serve("/v", static async (review, call) =>
        {
            // The second attempt is in another second than the first.
            await Task.Delay(1000 - DateTimeOffset.UtcNow.Millisecond, call.RequestAborted);
            await HandleAsync(review, call, "\"allowed\":true");
        });
        JsonNode made = await CreateAsync($"{Default}/pods", Pod);
        Assert.That((string?)made["spec"]!["hostname"], Is.EqualTo("h"));
        Assert.That(Hook.Calls.Select(static call => call.Path), Is.EqualTo(["/m", "/v"]));
    }

    [Test]
    public async Task Denial_OfAPodFromAnAccountThatHasChanged_IsNotTheLastWord()
    {
        const string Space = "/api/v1/namespaces/kube-public";
        const string Pod = """
            {"metadata":{"generateName":"a-"},
             "spec":{"serviceAccountName":"puller","containers":[{"name":"c","image":"i"}]}}
            """;
        await CreateAsync($"{Space}/serviceaccounts", """{"metadata":{"name":"puller"}}""");
        await AddAsync(Validating, "v", Rule("pods"), Denial, """
            {"matchConditions":[{"name":"c","expression":"!has(object.spec.imagePullSecrets)"}]}
            """);
        Reply first = await SendAsync("POST", $"{Space}/pods", Pod);
        Reply second = await SendAsync("POST", $"{Space}/pods", Pod);
        await SendAsync("PATCH", $"{Space}/serviceaccounts/puller", """{"imagePullSecrets":[{"name":"r"}]}""");
        Assert.That((first.Code, second.Code, Requests.Length), Is.EqualTo((400, 400, 2)));
        await CreateAsync($"{Space}/pods", Pod);
    }

    [Test]
    public async Task ValidatingWebhooks_AreCalledAtOnce_AndAllWarn()
    {
        var both = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        foreach (string name in (string[])["a", "b"])
        {
            Hook.Serve($"/{name}", async (review, call) =>
            {
                _ = Hook.Calls.Count == 2 && both.TrySetResult();
                await both.Task.WaitAsync(call.RequestAborted);
                await HandleAsync(review, call, $$"""
                    "allowed":false,"warnings":["{{name}}"],"status":{"code":403,"reason":"Forbidden","message":"no"}
                    """);
            });
            await RegisterAsync(Validating, name, Rule("configmaps"));
        }

        Reply reply = await SendAsync("POST", Maps, Unnamed);
        Assert.That(
            (reply.Code, reply.Message),
            Is.EqualTo((403, "admission webhook \"a.example.com\" denied the request: no")));
        Assert.That(reply.Warnings, Is.EquivalentTo(["\"a\"", "\"b\""]));
    }
}
