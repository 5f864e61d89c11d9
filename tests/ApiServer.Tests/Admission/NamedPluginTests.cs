using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Keelson.ApiServer.Tests.Authorization;
using Keelson.ApiServer.Transport.Webhooks;
using Keelson.Etcd;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace Keelson.ApiServer.Tests.Admission;

/// <summary>
/// Goal: plugins that are enabled, disabled or configured answer as those of kube-apiserver 1.34, where these scripts
/// pass too. A step is "METHOD path body => code text"; "!" before the text means that the answer lacks it.
/// </summary>
[Category("Long")]
internal sealed class NamedPluginTests
{
    private const string Header = "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\nplugins:\n";

    [TestCase("", "ServiceAccount DefaultTolerationSeconds NamespaceLifecycle Priority RuntimeClass PodSecurity", "",
        """
        POST ~none/pods {@a,'spec':{$C,'serviceAccountName':'x','priorityClassName':'x','runtimeClassName':'x'}}
          => 201 !tolerations
        DELETE /apis/scheduling.k8s.io/v1/priorityclasses/system-node-critical {} => 403 cannot be deleted
        """, TestName = "DisabledPlugins_LeavePodsAlone")]
    [TestCase("NamespaceExists", "NamespaceLifecycle MutatingAdmissionWebhook ValidatingAdmissionWebhook", "", """
        POST /apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations {@a,$W} => 201
        POST /apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations {@a,$W} => 201
        POST ~default/secrets {@a} => 201
        POST ~none/secrets {@a} => 404 namespaces "none" not found
        """, TestName = "DisabledWebhooks_AreNotCalled")]
    [TestCase(
        "AlwaysPullImages ExtendedResourceToleration LimitPodHardAntiAffinityTopology DenyServiceExternalIPs "
        + "NamespaceAutoProvision OwnerReferencesPermissionEnforcement",
        "ServiceAccount",
        "",
        """
        POST ~default/pods {@a,'spec':{$C}} => 201 "imagePullPolicy":"Always"
        POST ~default/pods {@b,'spec':{'containers':[{'name':'c','image':'i','resources':{'limits':{'a.b/gpu':1}}}]}}
          => 201 {"key":"a.b/gpu","operator":"Exists","effect":"NoSchedule"}
        POST ~default/pods {@c,'spec':{$C,'affinity':{'podAntiAffinity':
          {'requiredDuringSchedulingIgnoredDuringExecution':[{'topologyKey':'zone'}]}}}}
          => 403 RequiredDuringScheduling has TopologyKey zone but only key kubernetes.io/hostname is allowed
        POST ~default/pods {@d,'spec':{'containers':[{'name':'c','image':'i','securityContext':{'privileged':true}}]}}
          => 422 spec.containers[0].securityContext.privileged: Forbidden: disallowed by cluster policy
        POST ~default/services {@a,'spec':{'ports':[{'port':1}],'externalIPs':['192.0.2.9']}}
          => 403 services "a" is forbidden: Use of external IPs is denied by admission control
        POST ~fresh/secrets {@a} => 201
        DELETE ~fresh {} => 200 Terminating
        POST /apis/rbac.authorization.k8s.io/v1/clusterroles
          {@r,'rules':[{'apiGroups':[''],'resources':['secrets'],'verbs':['create','update']}]} => 201
        POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
          {@r,'roleRef':{'kind':'ClusterRole','name':'r'},'subjects':[{'kind':'User','name':'ann'}]} => 201
        ann:POST ~default/secrets {'metadata':{'name':'a',$O,'kind':'Pod'}]}} => 201
        ann:PUT ~default/secrets/a {'metadata':{'name':'a',$O,'kind':'Pod'}]},'data':{'a':''}} => 200
        ann:PUT ~default/secrets/a {@a} => 403 cannot set an ownerRef on a resource you can't delete: , <nil>
        ann:POST ~default/secrets {'metadata':{'name':'b',$O,'kind':'Pod','blockOwnerDeletion':true}]}}
          => 403 if an ownerReference refers to a resource you can't set finalizers on: , <nil>
        ann:POST ~default/secrets {'metadata':{'name':'b',$O,'kind':'Odd','blockOwnerDeletion':true}]}}
          => 403 cannot find RESTMapping for APIVersion v1 Kind Odd: no matches for kind "Odd" in version "v1"
        POST ~default/secrets {'metadata':{'name':'b',$O,'kind':'Odd','blockOwnerDeletion':true}]}} => 201
        """,
        TestName = "OptionalPlugins_TakeEffect")]
    [TestCase("PodNodeSelector PodTolerationRestriction", "ServiceAccount DefaultTolerationSeconds", """
        - name: PodNodeSelector
          configuration: {podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: a=b, default: "a=b,c=d"}}
        - name: PodTolerationRestriction
          configuration: {apiVersion: podtolerationrestriction.admission.k8s.io/v1alpha1, kind: Configuration,
            default: [{key: k, operator: Equal, value: v}], whitelist: [{key: k, operator: Exists}]}
        """, """
        POST ~default/pods {@a,'spec':{$C}} => 201 "nodeSelector":{"a":"b"}
        POST ~default/pods {@b,'spec':{$C,'nodeSelector':{'c':'d'}}} => 201 "tolerations":[{"key":"k",
        POST ~default/pods {@c,'spec':{$C,'nodeSelector':{'a':'x'}}} => 403 conflicts with its namespace node label
        POST ~default/pods {@c,'spec':{$C,'nodeSelector':{'e':'f'}}} => 403 conflict with its namespace whitelist
        POST ~default/pods {@c,'spec':{$C,'tolerations':[{'key':'x'}]}} => 500 conflict with its cluster whitelist
        POST ~ {'metadata':{'name':'own','annotations':{'scheduler.alpha.kubernetes.io/node-selector':'a=x',
          'scheduler.alpha.kubernetes.io/tolerationsWhitelist':''}}} => 201
        POST ~own/pods {@a,'spec':{$C,'tolerations':[{'key':'x'}]}} => 201 "nodeSelector":{"a":"x"}
        POST ~own/pods {@b,'spec':{'containers':[{'name':'c','image':'i','resources':{'limits':{'cpu':1}}}]}}
          => 201 node.kubernetes.io/memory-pressure
        """, TestName = "Placement_FollowsTheFile_OrTheNamespace")]
    [TestCase("", "ServiceAccount RuntimeClass", """
        - name: PodSecurity
          configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration,
            defaults: {enforce: baseline, enforce-version: v1.30},
            exemptions: {namespaces: [kube-system], usernames: [ann], runtimeClasses: [vm]}}
        - name: ResourceQuota
          configuration: {apiVersion: apiserver.config.k8s.io/v1, kind: ResourceQuotaConfiguration, limitedResources: [
            {resource: services, matchContains: [nodeports]},
            {resource: pods, matchScopes: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]}]}
        """, """
        POST ~default/pods {@a,'spec':{$C,'hostPID':true}} => 403 violates PodSecurity "baseline:v1.30"
        POST ~kube-system/pods {@a,'spec':{$C,'hostPID':true}} => 201
        POST ~default/pods {@a,'spec':{$C,'hostPID':true,'runtimeClassName':'vm'}} => 201
        POST /apis/rbac.authorization.k8s.io/v1/clusterrolebindings
          {@r,'roleRef':{'kind':'ClusterRole','name':'cluster-admin'},'subjects':[{'kind':'User','name':'ann'}]} => 201
        ann:POST ~default/pods {@b,'spec':{$C,'hostPID':true}} => 201
        POST ~ {'metadata':{'name':'own','labels':{'pod-security.kubernetes.io/enforce':'privileged'}}} => 201
        POST ~own/pods {@a,'spec':{$C,'hostPID':true}} => 201
        POST ~own/services {@a,'spec':{'ports':[{'port':1}]}} => 201
        POST ~own/services {@b,'spec':{'ports':[{'port':1}],'type':'NodePort'}}
          => 403 insufficient quota to consume: services.nodeports
        POST ~own/pods {@b,'spec':{$C,'priorityClassName':'system-node-critical'}}
          => 500 insufficient quota to match these scopes: [{PriorityClass In [system-node-critical]}]
        POST ~own/resourcequotas {@a,'spec':{'scopes':['PriorityClass']}} => 201
        POST ~own/pods {@b,'spec':{$C,'priorityClassName':'system-node-critical'}} => 201
        """, TestName = "PodSecurityAndQuotas_FollowTheFile")]
    public async Task Script(string enabled, string disabled, string plugins, string script)
    {
        await using TestApiServer server = await StartAsync(enabled, disabled, plugins);
        await RunAsync(server, script);
    }

    [TestCase("", "- name: PodSafety", "\"PodSafety\", which is no admission plugin")]
    [TestCase("", "- {name: PodSecurity, configuration: {}}", "and kind PodSecurityConfiguration, found")]
    [TestCase("", """
        - {name: PodSecurity, configuration: {apiVersion: pod-security.admission.config.k8s.io/v1,
           kind: PodSecurityConfiguration, defaults: {enforce: strict}}}
        """, "must be one of privileged, baseline, restricted")]
    [TestCase("EventRateLimit", "", "EventRateLimit needs limits")]
    [TestCase("ImagePolicyWebhook", "", "needs imagePolicy.kubeConfigFile")]
    public async Task Settings_ThatAreInvalid_StopTheStart(string enabled, string plugins, string error)
    {
        await using TestApiServer other = await TestApiServer.StartAsync();
        await Assert.ThatAsync(
            () => StartAsync(enabled, "", plugins, store: other.Store),
            Throws.TypeOf<FormatException>().With.Message.Contain(error));
    }

    [Test]
    public async Task AlwaysDeny_RefusesClients_AndLetsTheServerStart()
    {
        await using TestApiServer server = await StartAsync("AlwaysDeny", "", "");
        await RunAsync(server, "POST ~default/secrets {@a} => 403 admission control is denying all modifications");
    }

    [Test]
    public async Task EventRateLimit_CountsEachNamespaceApart()
    {
        // The certificates are valid only around the real date.
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using TestApiServer server = await StartAsync("EventRateLimit", "", """
            - {name: EventRateLimit, configuration: {apiVersion: eventratelimit.admission.k8s.io/v1alpha1,
               kind: Configuration, limits: [{type: Namespace, qps: 1, burst: 2}]}}
            """, options => options with { Time = time });
        await RunAsync(server, """
            POST ~default/events {@a} => 201
            POST ~default/events {@b} => 201
            POST ~default/events {@c} => 429 limit reached on type Namespace for key default
            POST ~kube-system/events {@a,'involvedObject':{'namespace':'kube-system'}} => 201
            """);
        time.Advance(TimeSpan.FromSeconds(1));
        await RunAsync(server, "POST ~default/events {@c} => 201");
    }

    [TestCase(false, "403 the webhook's response is not")]
    [TestCase(true, "201 image-policy.k8s.io/failed-open")]
    public async Task ImagePolicyWebhook_Decides_AndIsAskedOncePerImage(bool failsOpen, string ifBroken)
    {
        await using TestWebhook hook = await TestWebhook.StartAsync();
        string url = hook.Serve("/images", static (review, http) => http.Response.WriteAsync(
            (string?)review["spec"]!["containers"]![0]!["image"] switch
            {
                "i:1" => """{"status":{"allowed":true}}""",
                "bad" => """{"status":{"reason":"unsigned"}}""",
                _ => "broken",
            }));
        using var handler = new SocketsHttpHandler { SslOptions = BundleTrust.Apply(hook.Bundle, new()) };
        string policy = $"kubeConfigFile: x, defaultAllow: {failsOpen}";
        await using TestApiServer server = await StartAsync(
            "ImagePolicyWebhook",
            "ServiceAccount",
            $$"""- {name: ImagePolicyWebhook, configuration: {imagePolicy: { {{policy}} } } }""",
            options => options with { Access = new() { ReadKubeconfig = _ => (new Uri(url), handler) } });
        await RunAsync(server, """
            POST ~default/pods {@a,'spec':{$C}} => 201
            POST ~default/pods {@b,'spec':{$C}} => 201
            POST ~default/pods {@c,'spec':{'containers':[{'name':'c','image':'bad'}]}} => 403 images: unsigned
            """);
        Assert.That(hook.Calls, Has.Count.EqualTo(2));
        await RunAsync(
            server, "POST ~default/pods {@c,'spec':{'containers':[{'name':'c','image':'x'}]}} => " + ifBroken);
    }

    [TestCase("https://a.b.svc/x", "a.b.svc:443", "*.b.svc:443")]
    [TestCase("https://a.b.svc/x", "*.svc:443", "a.b.svc")]
    [TestCase("https://a.b.svc/x", "*.b.svc", "*")]
    [TestCase("https://a.b.svc:8443/x", "*", "a.b.svc")]
    public void WebhookUser_IsTheOneThatFitsBest(string address, string chosen, string other)
    {
        Dictionary<string, WebhookUser> users = new[] { other, chosen }
            .ToDictionary(static name => name, static _ => new WebhookUser(null, inner => inner));
        Assert.That(new WebhookAddress(address, null, []).WithUser(users).User, Is.SameAs(users[chosen]));
    }

    private static async Task<TestApiServer> StartAsync(
        string enabled,
        string disabled,
        string plugins,
        Func<ApiServerOptions, ApiServerOptions>? change = null,
        IKeyValueStore? store = null) => await TestApiServer.StartAsync(
        options =>
        {
            string file = Path.Combine(options.DataDirectory, "admission.yaml");
            File.WriteAllText(file, Header + plugins);
            AdmissionOptions named = new() { Enabled = enabled.Split(), Disabled = disabled.Split() };
            options = options with { Admission = named with { ConfigurationFile = file, AllowsPrivileged = false } };
            return change?.Invoke(options) ?? options;
        },
        store);

    private static async Task RunAsync(TestApiServer server, string script)
    {
        foreach (string step in script.Replace("\n ", "", StringComparison.Ordinal).Split('\n'))
        {
            string[] request = Expand(step.Split(" => ")[0]).Split(' ', 3);
            string[] expected = step.Split(" => ")[1].Split(' ', 2);
            string[] headers = request[0].Split(':') is [var user, _] ? [$"Impersonate-User: {user}"] : [];
            (int code, JsonNode body) = await server.Admin.SendAsync(
                new HttpMethod(request[0].Split(':')[^1]), request[1].TrimEnd('/'), request[2], headers);
            string answer = code >= 400 ? $"{body["message"]}" : body.ToJsonString();
            Assert.That($"{code}", Is.EqualTo(expected[0]), $"{step}\n{answer}");
            if (expected is [_, var text])
            {
                Assert.That(answer, text[0] == '!' ? Does.Not.Contain(text[1..]) : Does.Contain(text), step);
            }
        }
    }

    private static string Expand(string request) =>
        new StringBuilder(Regex.Replace(request, @"@(\w)", "'metadata':{'name':'$1'}"))
            .Replace("~", "/api/v1/namespaces/")
            .Replace("$C", "'containers':[{'name':'c','image':'i:1'}]")
            .Replace("$O", "'ownerReferences':[{'apiVersion':'v1','name':'a','uid':'1'")
            .Replace("$W", "'webhooks':[{'name':'a.b.c','sideEffects':'None','admissionReviewVersions':['v1'],$S,$R}]")
            .Replace("$S", "'clientConfig':{'service':{'namespace':'default','name':'missing'}}")
            .Replace("$R", "'rules':[{'operations':['*'],'apiGroups':[''],'apiVersions':['*'],'resources':['*']}]")
            .Replace('\'', '"').ToString();
}
