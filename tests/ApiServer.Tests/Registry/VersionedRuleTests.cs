using System.Text;
using System.Text.Json.Nodes;
using Keelson.ApiServer.Tests.Authorization;

namespace Keelson.ApiServer.Tests.Registry;

/// <summary>Goal: each field and rule that came after Kubernetes 1.34 begins with its own version.</summary>
[TestFixture(34)]
[TestFixture(35)]
[TestFixture(36)]
public sealed class VersionedRuleTests(int minor)
{
    private const string Default = "/api/v1/namespaces/default";
    private const string Pods = $"{Default}/pods";
    private const string Rbac = "/apis/rbac.authorization.k8s.io/v1";
    private const string Container = "'containers':[{'name':'c','image':'i'}]";
    private const string Sized = "'containers':[{'name':'c','image':'i','resources':{'requests':{'cpu':'1'}}}],"
        + "'initContainers':[{'name':'i','image':'i'}]";
    private const string Room = "'allocatable':{'cpu':'2','memory':'1Ki'}";

    private TestApiServer _api = null!;

    [OneTimeSetUp]
    public async Task StartAsync() =>
        _api = await TestApiServer.StartAsync(options => options with { EmulatedVersion = new(minor) });

    [OneTimeTearDown]
    public async Task StopAsync() => await _api.DisposeAsync();

    [TestCase(35, "hostnameOverride", Pods, $"'spec':{{{Container},'hostnameOverride':'a.b'}}")]
    [TestCase(35, "reference", Pods, "'spec':{'volumes':[{'name':'v','image':{'reference':'r'}}],"
        + "'containers':[{'name':'c','image':'i','volumeMounts':[{'name':'v','mountPath':'/v','subPath':'a'}]}]}")]
    [TestCase(35, "OnFailure", Pods, "'spec':{'containers':[{'name':'c','image':'i','restartPolicy':'OnFailure'}]}")]
    [TestCase(36, "timeAdded", "/apis/resource.k8s.io/v1/resourceslices", "'spec':{'driver':'d.io','allNodes':true,"
        + "'pool':{'name':'p','resourceSliceCount':1},'devices':[{'name':'d','taints':[{'key':'k',"
        + "'effect':'None'}]}]}")]
    [TestCase(36, "declaredFeatures", "/api/v1/nodes", "'status':{'declaredFeatures':['A']}")]
    public async Task Field_IsDroppedBeforeItsVersion(int since, string kept, string path, string fields)
    {
        JsonNode created = await CreateAsync($"{path}?dryRun=All", "new", fields);
        created["metadata"]!["managedFields"] = null;
        Assert.That(created.ToJsonString().Contains(kept), Is.EqualTo(minor >= since));
    }

    [Test]
    public async Task ServiceName_MayBeginWithADigit_From36() => Assert.That(
        (await SendAsync(
            "POST", $"{Default}/services", "{'metadata':{'name':'1a'},'spec':{'ports':[{'port':1}]}}")).Code,
        Is.EqualTo(minor >= 36 ? 201 : 422));

    [Test]
    public async Task Binding_GivesThePodItsNodesZone_From35()
    {
        await SendAsync(
            "POST", "/api/v1/nodes", "{'metadata':{'name':'n','labels':{'topology.kubernetes.io/zone':'z','a':'b'}}}");
        await SendAsync(
            "GET",
            "/api/v1/nodes?watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&timeoutSeconds=1");
        await CreateAsync(Pods, "bound", $"'spec':{{{Container}}}");
        await SendAsync("PATCH", $"{Pods}/bound/status", "{'status':{'nominatedNodeName':'n'}}");
        await CreateAsync($"{Pods}/bound/binding", "bound", "'target':{'name':'n'}");

        JsonNode pod = JsonNode.Parse((await SendAsync("GET", $"{Pods}/bound")).Body)!;
        Assert.That(
            (pod["metadata"]!["labels"]?.ToJsonString(), (string?)pod["status"]!["nominatedNodeName"]),
            Is.EqualTo((minor >= 35 ? """{"topology.kubernetes.io/zone":"z"}""" : null, minor >= 35 ? null : "n")));
    }

    [TestCase("whole", "'resources':{'limits':{'cpu':'2'}}")]
    [TestCase("init", "'initContainers':[{'name':'i','resources':{'requests':{'cpu':'1m'}}}]")]
    public async Task Resize_OfThePodOrAnInitContainer_From36(string name, string change)
    {
        await CreateAsync(Pods, name, $"'spec':{{{Container},'initContainers':[{{'name':'i','image':'i','resources':"
            + "{'requests':{'cpu':'2m'}}}]" + (name == "whole" ? ",'resources':{'limits':{'cpu':'1'}}}" : "}"));
        (int code, string body, _) = await SendAsync("PATCH", $"{Pods}/{name}/resize", $"{{'spec':{{{change}}}}}");
        Assert.That(
            (code, body.Contains("\"generation\":2")), Is.EqualTo(minor >= 36 ? (200, true) : (422, false)), body);
    }

    [TestCase("fits", "linux", "'cpu':'2'", null)]
    [TestCase("small", "linux", "'cpu':'3','memory':'2Ki'", "resources: cpu, requested: 3000, allocatable: 2000; "
        + "memory, requested: 2048, allocatable: 1024.*NodeCapacity")]
    [TestCase("foreign", "windows", "'cpu':'2'", "only supported on linux nodes.*UnsupportedPlatform")]
    [TestCase("gone", null, "'cpu':'2'", "node ..gone.. not found")]
    [TestCase("unchanged", null, "'cpu':'1'", null)]
    public async Task Resize_MustSuitTheNode_From36(string name, string? system, string requests, string? error)
    {
        if (system is not null)
        {
            await SendAsync("POST", "/api/v1/nodes",
                $"{{'metadata':{{'name':'{name}','labels':{{'kubernetes.io/os':'{system}'}}}},'status':{{{Room}}}}}");
        }

        await CreateAsync(Pods, name, $"'spec':{{{Sized},'nodeName':'{name}'}}");
        (int code, string body, _) = await SendAsync("PATCH", $"{Pods}/{name}/resize",
            "{'spec':{'containers':[{'name':'c','resources':{'requests':{" + requests + "}}}]}}");
        Assert.That($"{code} {body}", Does.Match(minor >= 36 && error is not null ? $"^403 .*{error}" : "^200"));
    }

    [TestCase("InPlacePodLevelResourcesVerticalScaling", "'resources':{'limits':{'cpu':'2'}}")]
    [TestCase("InPlacePodVerticalScalingInitContainers",
        "'initContainers':[{'name':'i','resources':{'requests':{'cpu':'1'}}}]")]
    public async Task Resize_NeedsADeclaredFeature_From36(string feature, string change)
    {
        string name = $"declaring-{change.Length}";
        await CreateAsync("/api/v1/nodes", name, $"'status':{{{Room}}}");
        await CreateAsync(Pods, name, $"'spec':{{{Sized},'nodeName':'{name}','resources':{{'limits':{{'cpu':'1'}}}}}}");
        (int code, string body, _) = await SendAsync("PATCH", $"{Pods}/{name}/resize", $"{{'spec':{{{change}}}}}");
        Assert.That($"{code} {body}", Does.Match(minor >= 36 ? $"^403 .*requires features {feature} which" : "^422"));

        await SendAsync("PATCH", $"/api/v1/nodes/{name}/status", $"{{'status':{{'declaredFeatures':['{feature}']}}}}");
        (code, body, _) = await SendAsync("PATCH", $"{Pods}/{name}/resize", $"{{'spec':{{{change}}}}}");
        Assert.That(code, Is.EqualTo(minor >= 36 ? 200 : 422), body);
    }

    [TestCase("removed", "'resources':null", "spec.resources: Forbidden: pod-level resources cannot be removed")]
    [TestCase("unlimited", "'resources':{'limits':null}", "limits: Forbidden: pod-level resource limits cannot be")]
    [TestCase("huge", "'resources':{'limits':{'hugepages-2Mi':'2Mi'}}",
        "spec: Forbidden: only cpu and memory resources are mutable at pod-level")]
    [TestCase("disk", "'initContainers':[{'name':'i','resources':{'requests':{'ephemeral-storage':'1'}}}]",
        "spec.initContainers[0]: Forbidden: only cpu and memory resources for init or sidecar containers")]
    [TestCase("restarted",
        "'initContainers':[{'name':'i','resizePolicy':[{'resourceName':'cpu','restartPolicy':'RestartContainer'}]}]",
        "spec.initContainers[0]: Forbidden: non-sidecar init containers with a resize policy")]
    public async Task Resize_OfAPodWithResources_SaysWhatIsWrong_From36(string name, string change, string error)
    {
        await CreateAsync(Pods, name, $"'spec':{{{Sized},'resources':{{'limits':{{'cpu':'1'}}}}}}");
        Assert.That(
            (await SendAsync("PATCH", $"{Pods}/{name}/resize", $"{{'spec':{{{change}}}}}")).Body,
            Does.Contain(minor >= 36 ? error : "pods with pod-level resources cannot be resized"));
    }

    [Test]
    public async Task BoundPod_TakesNoNomination_From35()
    {
        await CreateAsync(Pods, "placed", $"'spec':{{{Container},'nodeName':'n'}}");
        Assert.That(
            (await SendAsync("PATCH", $"{Pods}/placed/status", "{'status':{'nominatedNodeName':'m'}}")).Code,
            Is.EqualTo(minor >= 35 ? 422 : 200));
    }

    [TestCase(1, "SyncFailed", "m", "does not allow evicting pods currently because it failed sync: m")]
    [TestCase(2, "Other", "m", "needs 2 healthy pods and has 2 currently")]
    [TestCase(3, "Other", "m", "does not allow evicting pods currently (Other): m")]
    [TestCase(4, "SyncFailed", "", "does not allow evicting pods currently")]
    public async Task Eviction_GivesTheBudgetsReason(int healthy, string reason, string message, string cause)
    {
        const string Budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
        string name = $"guarded-{healthy}";
        await CreateAsync(Pods, name, $"'spec':{{{Container}}}");
        await SendAsync("PATCH", $"{Pods}/{name}/status", $"{{'metadata':{{'labels':{{'a':'{name}'}}}},"
            + "'status':{'phase':'Running','conditions':[{'type':'Ready','status':'True'}]}}");
        await CreateAsync(Budgets, name, $"'spec':{{'selector':{{'matchLabels':{{'a':'{name}'}}}}}}");
        await SendAsync("PATCH", $"{Budgets}/{name}/status", "{'status':{'observedGeneration':1,'desiredHealthy':2,"
            + $"'currentHealthy':{healthy},'conditions':[{{'reason':'{reason}','message':'{message}',"
            + "'type':'DisruptionAllowed','status':'False','lastTransitionTime':'2020-01-01T00:00:00Z'}]}}");

        (_, string body, _) = await SendAsync("POST", $"{Pods}/{name}/eviction",
            $"{{'apiVersion':'policy/v1','kind':'Eviction','metadata':{{'name':'{name}'}}}}");
        Assert.That(body, Does.Contain($"{name} {cause}\""));
    }

    [Test]
    public async Task SuspendedJob_TakesNewResources_From36()
    {
        const string Jobs = "/apis/batch/v1/namespaces/default/jobs";
        await CreateAsync(
            Jobs, "j", $"'spec':{{'suspend':true,'template':{{'spec':{{{Container},'restartPolicy':'Never'}}}}}}");
        const string Change =
            "{'spec':{'template':{'spec':{'containers':[{'name':'c','resources':{'limits':{'cpu':'1'}}}]}}}}";
        Assert.That((await SendAsync("PATCH", $"{Jobs}/j", Change)).Code, Is.EqualTo(minor >= 36 ? 200 : 422));
        Assert.That(
            (await SendAsync("PATCH", $"{Jobs}/j", "{'spec':{'template':{'spec':{'hostname':'h'}}}}")).Body,
            Does.Contain(minor >= 36 ? "spec.template.spec: Invalid" : "spec.template: Invalid"));

        await SendAsync("PATCH", $"{Jobs}/j/status", "{'status':{'active':1}}");
        Assert.That((await SendAsync("PATCH", $"{Jobs}/j", Change.Replace("'1'", "'2'"))).Code, Is.EqualTo(422));
    }

    [Test]
    public async Task Exec_WithoutTheVerbCreate_GetsAWarning_From35()
    {
        await GrantAsync("viewer", "{'apiGroups':[''],'resources':['pods/exec'],'verbs':['get']}");
        (int code, _, int warnings) = await SendAsync("GET", $"{Pods}/none/exec", null, "viewer");
        Assert.That((code, warnings), Is.EqualTo((404, minor >= 35 ? 1 : 0)));
    }

    [TestCase("pods", "bob", "system:authenticated", true)]
    [TestCase("secrets", "bob", "system:authenticated", false)]
    [TestCase("pods", "eve", "system:authenticated", false)]
    [TestCase("pods", "bob", "system:masters", false)]
    public async Task Impersonation_CanBeLimitedToSomeRequests_From36(
        string resource, string user, string group, bool isAllowed)
    {
        string id = $"{resource}-{user}-{group.Length}";
        await GrantAsync($"all-{id}", "{'apiGroups':['*'],'resources':['*'],'verbs':['list']}", user);
        await GrantAsync(
            $"deputy-{id}",
            "{'apiGroups':[''],'resources':['pods'],'verbs':['impersonate-on:user-info:list']},"
            + "{'apiGroups':['authentication.k8s.io'],'resources':['groups'],'verbs':['impersonate:user-info']},"
            + "{'apiGroups':['authentication.k8s.io'],'resources':['users'],'resourceNames':['bob'],"
            + "'verbs':['impersonate:user-info']}",
            "system:serviceaccount:default:deputy");
        await SendAsync("POST", $"{Default}/serviceaccounts", "{'metadata':{'name':'deputy'}}");
        JsonNode token = await CreateAsync($"{Default}/serviceaccounts/deputy/token", "deputy", "'spec':{}");
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Default}/{resource}");
        request.Headers.Authorization = new("Bearer", (string?)token["status"]!["token"]);
        request.Headers.Add("Impersonate-User", user);
        request.Headers.Add("Impersonate-Group", group);

        using HttpResponseMessage response = await _api.Anonymous.SendAsync(request);
        Assert.That((int)response.StatusCode, Is.EqualTo(isAllowed && minor >= 36 ? 200 : 403));
        Assert.That(
            (await response.Content.ReadAsStringAsync()).Contains("cannot impersonate:user-info"),
            Is.EqualTo(user == "eve" && minor >= 36));
    }

    [Test]
    public async Task Impersonation_ChecksTheUidBeforeGroups_From36()
    {
        await GrantAsync("ann", "{'apiGroups':[''],'resources':['users'],'verbs':['impersonate']}");
        using HttpClient ann = _api.CreateUser("ann");
        (_, JsonNode response) = await ann.SendAsync(
            HttpMethod.Post, Pods, "{}", "Impersonate-User: bob", "Impersonate-Group: g", "Impersonate-Uid: 7");
        Assert.That((string?)response["message"], Does.StartWith(minor >= 36 ? "uids." : "groups "));
    }

    [Test]
    public async Task Administrator_AsANode_GetsItsGroup_From36()
    {
        (_, string body, _) =
            await SendAsync("POST", "/apis/authentication.k8s.io/v1/selfsubjectreviews", "{}", "system:node:n");
        Assert.That(body, Does.Contain(minor >= 36 ? "[\"system:nodes\"," : "[\"system:authenticated\"]"));
    }

    private async Task GrantAsync(string name, string rules, string? user = null)
    {
        await CreateAsync($"{Rbac}/clusterroles", name, $"'rules':[{rules}]");
        await CreateAsync($"{Rbac}/clusterrolebindings", name,
            $"'roleRef':{{'kind':'ClusterRole','name':'{name}'}},'subjects':[{{'kind':'User',"
            + $"'name':'{user ?? name}'}}]");
    }

    private async Task<JsonNode> CreateAsync(string path, string name, string fields)
    {
        (int code, string body, _) = await SendAsync("POST", path, $"{{'metadata':{{'name':'{name}'}},{fields}}}");
        Assert.That(code, Is.EqualTo(201), body);
        return JsonNode.Parse(body)!;
    }

    private async Task<(int Code, string Body, int Warnings)> SendAsync(
        string method, string path, string? body = null, string? user = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        string type = method == "PATCH" ? "application/strategic-merge-patch+json" : "application/json";
        request.Content = body is null ? null : new StringContent(body.Replace('\'', '"'), Encoding.UTF8, type);
        request.Headers.Add("Impersonate-User", user is null ? [] : [user]);
        using HttpResponseMessage response = await _api.Admin.SendAsync(request);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(), response.Headers.Warning.Count);
    }
}
