using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;
using Keelson.Objects.StorageV1;

namespace Keelson.Dashboard.Tests;

/// <summary>Goal: in a real browser, the page tells the truth about a real cluster, to everybody.</summary>
/// <remarks>The tests share a cluster, so that the first ones fill the wait for a node's death.</remarks>
[Category("System")]
internal sealed partial class BrowserTests
{
    private const string Markup = "<img src=x onerror=alert(1)>";

    private LiveCluster _cluster = null!;
    private KeelsonProcess _dashboard = null!;
    private BrowserTab _tab = null!;
    private LogServer _logs = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _tab = await BrowserTab.StartAsync();
        (_cluster, _logs) = (new LiveCluster(), await LogServer.StartAsync());
        await _cluster.StartMasterAsync();
        await _cluster.CreateAsync<Namespace>("""{"metadata":{"name":"shop"}}""");
        _dashboard = await _cluster.StartDashboardAsync();
        await _tab.Page.GoToAsync(LiveCluster.LinkOf(_dashboard).AbsoluteUri);
        await _tab.SeeAsync(".headline.good", "Everything is healthy");
        await RequireProblemOfTheStatusAsync();
        await CreateServicesAndClaimsAsync();
        await CreateSilentNodeAsync();
        await _cluster.CreateAsync<Deployment>("""
            {"metadata":{"name":"web","namespace":"shop"},"spec":{"replicas":3,"selector":{"matchLabels":{"a":"web"}},
             "template":{"metadata":{"labels":{"a":"web"},"annotations":{"simulated.keelson/ready-after":"2s"}},
              "spec":{"containers":[{"name":"web","image":"web:1",
               "envFrom":[{"configMapRef":{"name":"settings","optional":true}}],
               "readinessProbe":{"periodSeconds":1,"exec":{"command":["true"]}}}]}}}}
            """);
    }

    [TearDown]
    public void RequireNoErrors() => Assert.That(_tab.Errors, Is.Empty);

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        if (_tab is not null)
        {
            await _tab.DisposeAsync();
        }

        if (_logs is not null)
        {
            await _logs.DisposeAsync();
        }

        _cluster?.Dispose();
    }

    [Test]
    public async Task Rollout_IsShownInMotion_UntilItEnds()
    {
        await _tab.SeeAsync(".tile", @"Workloads\s+1 of 1");
        // The first new pod does not count as available, which holds the rollout until the page has shown it.
        await _cluster.PatchAsync<Deployment>("shop", "web", """
            {"spec":{"minReadySeconds":300,"template":{"spec":{"containers":[{"name":"web","image":"web:2"}]}}}}
            """);
        await _tab.SeeAsync("tr", @"web.*Rolling out.*[12]\supdated.*web:2");
        await _cluster.PatchAsync<Deployment>("shop", "web", """{"spec":{"minReadySeconds":0}}""");
        await _tab.MissAsync("h2", "In motion");
        await _tab.SeeAsync("summary", "keelson-admin updated Deployment web.*web:1.*web:2");
    }

    [Test]
    [DependsOnTest(nameof(Rollout_IsShownInMotion_UntilItEnds))]
    public async Task BrokenImage_LeadsToItsChange_InOneClick_PastLaterChanges()
    {
        await SetImageAsync("simulated.keelson/missing:3");
        await _cluster.PatchAsync<Deployment>("shop", "web", """{"spec":{"replicas":4}}""");
        await _cluster.CreateAsync<ConfigMap>("""{"metadata":{"name":"settings","namespace":"shop"}}""");

        await _tab.ClickAsync("a.problem", "web.*ImagePullBackOff.*not found");
        await _tab.SeeAsync(".suspect .removed", "image: web:2");
        await _tab.SeeAsync(".suspect .added", "image: simulated.keelson/missing:3");
        await _tab.ClickAsync("td a", "^web-");
        await _tab.SeeAsync("h2", "Log");
        await _tab.SeeAsync(".suspect .added", "missing:3");
    }

    [Test]
    [DependsOnTest(nameof(BrokenImage_LeadsToItsChange_InOneClick_PastLaterChanges))]
    public async Task Keyboard_Alone_ReachesAViewAFilterAndADiff()
    {
        async Task PressAsync(string target)
        {
            const string IsThere = "p => new RegExp(p).test(document.activeElement.innerText)";
            for (int count = 0; !await _tab.Page.EvaluateFunctionAsync<bool>(IsThere, target); count++)
            {
                Assert.That(count, Is.LessThan(60), $"Tab does not reach {target}");
                await _tab.Page.Keyboard.PressAsync("Tab");
            }

            await _tab.Page.Keyboard.PressAsync("Enter");
        }

        await PressAsync("^Pods$");
        await _tab.SeeAsync("h1:focus", "Pods");
        await _tab.Page.Keyboard.TypeAsync("/pullback");
        await _tab.MissAsync("tr", "Running");
        await _tab.SeeAsync("tr", "ImagePullBackOff");
        await PressAsync("^Timeline$");
        await _tab.SeeAsync("summary", "spec.replicas");
        await PressAsync(@"^\d\d:[^]*spec\.replicas");
        await _tab.SeeAsync(".added", "replicas: 4");
    }

    [Test]
    [DependsOnTest(nameof(Keyboard_Alone_ReachesAViewAFilterAndADiff))]
    public async Task Markup_InNamesValuesAndLogs_StaysText()
    {
        await _cluster.CreateAsync<Role>($$$"""
            {"metadata":{"name":"{{{Markup}}}","namespace":"shop","annotations":{"a":"{{{Markup}}}\u202e"} } }
            """);
        await _tab.GoAsync("#/timeline");
        await _tab.ClickAsync("summary", "created Role <img");
        await _tab.SeeAsync(".added", @"a: .*<img src=x.*\\u202e");
        await _tab.ClickAsync(".body a", "<img");
        await _tab.SeeAsync("h1", "^<img src=x");

        await _logs.Lines.WriteAsync($"\e[31m{Markup}\e[0m\r\n");
        await _tab.GoAsync("#/object?id=Pod/shop/lonely");
        await _tab.SeeAsync(".log", @"^<img src=x onerror=alert\(1\)>$");
        await _logs.Lines.WriteAsync("later\a\n");
        await _tab.SeeAsync(".log", @"\nlater\\u0007$");
        Assert.That(await _tab.Page.QuerySelectorAllAsync("main img"), Is.Empty);
    }

    [Test]
    [DependsOnTest(nameof(Markup_InNamesValuesAndLogs_StaysText))]
    public async Task Views_LightAndDark_WideAndNarrow_MeetWcagAA()
    {
        List<string> findings = await _tab.AuditAsync();
        (string View, string Selector, string Pattern)[] views =
        [
            ("", ".tile", "Store"), ("workloads", "tr", "web"), ("pods", "tr", "lonely"), ("nodes", ".meter", "CPU"),
            ("timeline", ".added", "replicas"), ("store", ".badge", "Leader"),
            ("object?id=Deployment/shop/web", ".suspect .added", "image"),
        ];
        foreach ((string view, string selector, string pattern) in views)
        {
            await _tab.GoAsync($"#/{view}");
            await _tab.SeeAsync(selector, pattern);
            findings.AddRange(await _tab.AuditAsync());
        }

        Assert.That(findings, Is.Empty);
    }

    [Test]
    [DependsOnTest(nameof(Views_LightAndDark_WideAndNarrow_MeetWcagAA))]
    public async Task LongStatus_InANarrowWindow_LeavesRoomForTheLastColumn()
    {
        await _tab.GoAsync("#/workloads");
        await _tab.SeeAsync("h1", "Workloads");
        await _tab.SeeAsync("tr", "web");

        Assert.That(await _tab.MeasureOverflowAsync("td .badge", "CreateContainerConfigError"), Is.Zero);
    }

    [Test]
    [DependsOnTest(nameof(LongStatus_InANarrowWindow_LeavesRoomForTheLastColumn))]
    public async Task Node_ThatFallsSilent_IsAFaultOfTheStatus_AndStandsForItsPods()
    {
        await _tab.GoAsync("#/");
        await _tab.SeeAsync("a.problem", "^Nodes.*Fault.*1 pod.*not ready: silent");
        await _tab.MissAsync("a.problem", "^silent");
        await _tab.SeeAsync(".tile", @"Nodes\s+2 of 3 ready");
        await _tab.MissAsync("a.problem", "lonely");
        await _tab.ClickAsync("a.problem", "not ready: silent");
        await _tab.SeeAsync("tr", "lonely.*NodeLost");
    }

    [Test]
    [DependsOnTest(nameof(Node_ThatFallsSilent_IsAFaultOfTheStatus_AndStandsForItsPods))]
    public async Task ServicesAndClaims_AreProblems_UnlessTheyAreNewOrWaitOnPurpose()
    {
        await CreateServiceAsync("young", """ "selector":{"a":"none"} """);
        await _tab.GoAsync("#/object?id=Service/side/young");
        await _tab.SeeAsync(".badge.busy", "No endpoints");
        await _tab.GoAsync("#/?ns=side");
        await _tab.SeeAsync("a.problem", "misspelt.*No endpoints.*a=slepeing");
        await _tab.SeeAsync("a.problem", "outdated.*No endpoints");
        await _tab.SeeAsync("a.problem", "orphan.*Unbound");
        await _tab.SeeAsync("a.problem", "wanted.*Unbound");
        await _tab.MissAsync("a.problem", "^(young|outside|manual|sleeping|unused|bare)");
        await _cluster.Client.DeleteAsync<Deployment>("side", "renamed");
        await _cluster.Client.DeleteAsync<Deployment>("side", "sleeping");
    }

    [Test]
    [DependsOnTest(nameof(ServicesAndClaims_AreProblems_UnlessTheyAreNewOrWaitOnPurpose))]
    public async Task Crash_AfterARestart_ShowsTheLastLines_AndTheChangeBeforeTheRestart()
    {
        await _cluster.CreateAsync<Deployment>("""
            {"metadata":{"name":"api","namespace":"side"},"spec":{"replicas":0,"selector":{"matchLabels":{"a":"api"}},
             "template":{"metadata":{"labels":{"a":"api"}},"spec":{"nodeName":"talking",
              "containers":[{"name":"c","image":"i","envFrom":[{"configMapRef":{"name":"port"}}]}]}}}}
            """);
        await _cluster.CreateAsync<ConfigMap>(
            """{"metadata":{"name":"port","namespace":"side"},"data":{"PORT":"80a80"}}""");
        await _cluster.PatchAsync<Deployment>("side", "api", """
            {"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"now"}}}}}
            """);
        await CreateCrashedPodAsync();

        await _tab.ClickAsync("a.problem", "^api.*exited with code 1.*PORT is no number");
        await _tab.SeeAsync(".log", "^starting.*PORT is no number$");
        await _tab.SeeAsync(".suspect .added", "80a80");
        await _tab.SeeAsync("section", "then restarted.*restartedAt");
        Assert.That(await _tab.AuditAsync(), Is.Empty);
        await _cluster.Client.DeleteAsync<Deployment>("side", "api");
    }

    [Test]
    [DependsOnTest(nameof(Browser_IsStartedWithAFile_ThatLeadsToTheLink))]
    public async Task Master_KilledAndRestarted_IsReported_AndThePageCatchesUp()
    {
        await _tab.GoAsync("#/pods?ns=shop");
        await _tab.SeeAsync(".badge.good", "Running");
        _cluster.Master.Signal("STOP");
        await _tab.MissAsync(".badge.good");
        await _tab.SeeAsync(".notice", "^The API server does not respond in time. This is the last known state");
        await _cluster.Master.KillAsync();
        await _tab.GoAsync("#/?ns=empty");
        await _tab.SeeAsync("section > .stack > :first-child", "^API server.*Connection refused");
        await _tab.SeeAsync(".gaps", "The store, the masters and the nodes");
        await _tab.SeeAsync(".count", "^[1-9]");
        Assert.That(await _tab.Page.GetTitleAsync(), Does.Match(@"^\(\d+\) Overview"));
        await _tab.GoAsync("#/workloads?ns=shop");
        await _tab.SeeAsync("tr", "web");
        Assert.That(await _tab.AuditAsync(), Is.Empty);

        await _cluster.StartMasterAsync();
        await _cluster.Client.DeleteAsync<Deployment>("shop", "web");
        await _tab.MissAsync(".notice");
        await _tab.SeeAsync(".empty", "There are no workloads");
        await _tab.GoAsync("#/object?id=Deployment/shop/web");
        await _tab.SeeAsync("main", "Deleted.*deleted Deployment web.*missing:3");
        await _tab.SeeAsync(
            ".command pre", @"^keelson history deployments.apps/web -n shop --at \S+Z --kubeconfig .* \| kubectl ");
    }

    [Test]
    [DependsOnTest(nameof(Master_KilledAndRestarted_IsReported_AndThePageCatchesUp))]
    public async Task Dashboard_RestartedForAUserWithFewRights_NeedsTheNewLink_AndSaysWhatItCannotRead()
    {
        Uri used = LiveCluster.LinkOf(_dashboard);
        _dashboard.Terminate();
        Assert.That(await _dashboard.WaitForExitAsync(), Is.Zero);
        await _tab.SeeAsync(".notice", "connection to keelson dashboard is lost");

        await _cluster.CreateAsync<RoleBinding>("""
            {"metadata":{"name":"guest","namespace":"shop"},"subjects":[{"kind":"User","name":"guest"}],
             "roleRef":{"kind":"ClusterRole","name":"view"}}
            """);
        string guest = $"{_cluster.Kubeconfig}.guest";
        await File.WriteAllTextAsync(guest, System.Text.RegularExpressions.Regex.Replace(
            await File.ReadAllTextAsync(_cluster.Kubeconfig), "( +)client-key", "$1as: guest\n$0"));
        KeelsonProcess second = await _cluster.StartDashboardAsync(
            "--kubeconfig", guest, "-n", "shop", "--port", $"{used.Port}");
        await _tab.SeeAsync("h1", "not signed in");

        await _tab.GoAsync(LiveCluster.LinkOf(second).Fragment);
        await _tab.SeeAsync(".gaps", "you may not read /keelson/status.*Nodes");
        await _tab.MissAsync(".notice, .empty");
        await _tab.GoAsync("#/nodes");
        await _tab.SeeAsync(".empty", "nodes are not shown.*forbidden");
        await _tab.GoAsync("#/timeline");
        await _tab.SeeAsync(".empty", "history cannot be read.*forbidden");
        await _tab.GoAsync("#/pods");
        await _tab.SeeAsync("tr", "lonely");

        KeelsonProcess misspelt = await _cluster.StartDashboardAsync("-n", "shpo");
        await _tab.Page.GoToAsync(LiveCluster.LinkOf(misspelt).AbsoluteUri);
        await _tab.SeeAsync("a.problem", "There is no namespace shpo");
    }

    private Task<Deployment> SetImageAsync(string image) => _cluster.PatchAsync<Deployment>(
        "shop", "web", $$"""{"spec":{"template":{"spec":{"containers":[{"name":"web","image":"{{image}}"}]} } } }""");

    private Task<Service> CreateServiceAsync(string name, string spec) => _cluster.CreateAsync<Service>(
        $$"""{"metadata":{"name":"{{name}}","namespace":"side"},"spec":{"ports":[{"port":80}],{{spec}} } }""");

    /// <summary>They come first, so as to be old enough when they are looked at.</summary>
    private async Task CreateServicesAndClaimsAsync()
    {
        await _cluster.CreateAsync<Namespace>("""{"metadata":{"name":"side"}}""");
        await _cluster.CreateAsync<Deployment>("""
            {"metadata":{"name":"sleeping","namespace":"side"},
             "spec":{"replicas":0,"selector":{"matchLabels":{"a":"z"}},
             "template":{"metadata":{"labels":{"a":"z"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """);
        await CreateServiceAsync("sleeping", """ "selector":{"a":"z"} """);
        await CreateIdleSetsAsync();
        await CreateServiceAsync("outside", """ "type":"ExternalName","externalName":"a.test","selector":{"a":"b"} """);
        await CreateServiceAsync("manual", """ "selector":{} """);
        await CreateServiceAsync("misspelt", """ "selector":{"a":"slepeing"} """);
        await _cluster.CreateAsync<StorageClass>("""
            {"metadata":{"name":"late"},"provisioner":"kubernetes.io/no-provisioner",
             "volumeBindingMode":"WaitForFirstConsumer"}
            """);
        foreach ((string name, string kind) in new[] { ("unused", "late"), ("wanted", "late"), ("orphan", "gone") })
        {
            await _cluster.CreateAsync<PersistentVolumeClaim>($$"""
                {"metadata":{"name":"{{name}}","namespace":"side"},"spec":{"storageClassName":"{{kind}}",
                 "accessModes":["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"} } } }
                """);
        }

        await _cluster.CreateAsync<ServiceAccount>("""{"metadata":{"name":"own","namespace":"side"}}""");
        await _cluster.CreateAsync<Pod>("""
            {"metadata":{"name":"user","namespace":"side"},"spec":{"serviceAccountName":"own",
             "containers":[{"name":"c","image":"i"}],
             "volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"wanted"}}]}}
            """);
    }

    private async Task CreateIdleSetsAsync()
    {
        static string SetOf(string name, string selector, string metadata = "") => $$"""
            {"metadata":{"name":"{{name}}","namespace":"side"{{metadata}} },"spec":{"replicas":0,{{selector}}
             "template":{"metadata":{"labels":{"a":"{{name}}"} },"spec":{"containers":[{"name":"c","image":"i"}]} } } }
            """;

        await _cluster.CreateAsync<ReplicaSet>(SetOf("bare-set", """ "selector":{"matchLabels":{"a":"bare-set"}},"""));
        await _cluster.CreateAsync<ReplicationController>(SetOf("bare-controller", ""));
        // This Deployment has changed its labels, and still has the ReplicaSet with the old ones.
        Deployment owner = await _cluster.CreateAsync<Deployment>("""
            {"metadata":{"name":"renamed","namespace":"side"},"spec":{"replicas":0,"paused":true,
             "selector":{"matchExpressions":[{"key":"a","operator":"In","values":["outdated","renamed"]}]},
             "template":{"metadata":{"labels":{"a":"renamed"}},"spec":{"containers":[{"name":"c","image":"i"}]}}}}
            """);
        await _cluster.CreateAsync<ReplicaSet>(SetOf(
            "outdated",
            """ "selector":{"matchLabels":{"a":"outdated"}},""",
            $$"""
            ,"ownerReferences":[{"apiVersion":"apps/v1","kind":"Deployment","name":"renamed","controller":true,
             "uid":"{{owner.Metadata.Uid}}"}],"labels":{"a":"outdated"}
            """));
        foreach (string name in (string[])["bare-set", "bare-controller", "outdated"])
        {
            await CreateServiceAsync(name, $$""" "selector":{"a":"{{name}}"} """);
        }
    }

    /// <summary>Gives the Deployment "api" a crashed pod, on a node that serves its log.</summary>
    private async Task CreateCrashedPodAsync()
    {
        await CreateNodeAsync("talking");
        await _cluster.PatchAsync<Deployment>("side", "api", """{"spec":{"replicas":1}}""");
        await _tab.GoAsync("#/pods?ns=side");
        await _tab.SeeAsync("td a", "^api-");
        await _tab.GoAsync("#/?ns=side");
        Pod pod = (await _cluster.Client.ListAsync<Pod>("side", new() { LabelSelector = "a=api" })).Items.Single();
        pod.Status = LiveCluster.Parse<Pod>("""
            {"status":{"phase":"Running","containerStatuses":[{"name":"c","image":"i","restartCount":1,
              "state":{"waiting":{"reason":"CrashLoopBackOff"}},"lastState":{"terminated":{"exitCode":1}}}]}}
            """).Status;
        await _cluster.Client.UpdateStatusAsync(pod);
    }

    /// <summary>A ready node that serves logs, but never sends a heartbeat.</summary>
    private Task<Node> CreateNodeAsync(string name) => _cluster.CreateAsync<Node>($$"""
        {"metadata":{"name":"{{name}}"},"spec":{"taints":[{"key":"only-one","effect":"NoSchedule"}]},
         "status":{"conditions":[{"type":"Ready","status":"True"}],
          "addresses":[{"type":"InternalIP","address":"127.0.0.1"}],
          "daemonEndpoints":{"kubeletEndpoint":{"Port":{{_logs.Port}} } } } }
        """);

    private async Task CreateSilentNodeAsync()
    {
        await CreateNodeAsync("silent");
        await _cluster.CreateAsync<ServiceAccount>("""{"metadata":{"name":"lonely","namespace":"shop"}}""");
        Pod pod = await _cluster.CreateAsync<Pod>("""
            {"metadata":{"name":"lonely","namespace":"shop"},
             "spec":{"nodeName":"silent","serviceAccountName":"lonely","containers":[{"name":"c","image":"i"}]}}
            """);
        pod.Status = LiveCluster.Parse<Pod>(
            """{"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}}""").Status;
        await _cluster.Client.UpdateStatusAsync(pod);
    }

    /// <summary>A warning that only <c>keelson status</c> knows of is shown too, and goes with its cause.</summary>
    private async Task RequireProblemOfTheStatusAsync()
    {
        string file = Path.Combine(
            Directory.CreateDirectory(Path.Combine(_cluster.DataDirectory, "troubles")).FullName, "sample.trouble");
        await File.WriteAllLinesAsync(file, ["logs", "the folder is full", "make room; see `df -h`"]);
        await _tab.SeeAsync("a.problem", "Logs.*the folder is full. Next: make room");
        await _tab.SeeAsync(".command pre", "^df -h$");
        await _tab.SeeAsync(".count", "^1$");
        await _tab.Page.ReloadAsync();
        await _tab.SeeAsync("h1", "Overview");
        Assert.That(await _tab.Page.QuerySelectorAllAsync(".headline.good"), Is.Empty);
        File.Delete(file);
        await _tab.SeeAsync(".headline.good", "Everything is healthy");
    }
}
