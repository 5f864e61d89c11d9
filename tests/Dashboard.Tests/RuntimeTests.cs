using Keelson.Objects.CoreV1;
using Keelson.Servers;

namespace Keelson.Dashboard.Tests;

/// <summary>Goal: the page shows the logs and the usage of containers that really run.</summary>
[Category("Native")]
internal sealed class RuntimeTests
{
    [Test]
    public async Task Containers_OnARealRuntime_ShowTheirLogs_AndTheirNodeItsUsage()
    {
        Assume.That(TestContainerd.Error, Is.Null);
        await using BrowserTab tab = await BrowserTab.StartAsync();
        await using TestContainerd runtime = await TestContainerd.StartAsync();
        using var cluster = new LiveCluster();
        await cluster.StartMasterAsync(
            ["--container-runtime-endpoint", runtime.Socket, .. KeelsonProcess.WithoutNetwork]);
        await cluster.CreateAsync<ServiceAccount>("""{"metadata":{"name":"own","namespace":"default"}}""");
        await CreateAsync(cluster, "talker", "i=0; while :; do i=$((i+1)); echo line $i; sleep 1; done");
        await CreateAsync(cluster, "crasher", "echo starting; echo no database >&2; exit 3");
        await tab.Page.GoToAsync(LiveCluster.LinkOf(await cluster.StartDashboardAsync()).AbsoluteUri);

        await tab.ClickAsync("a.problem", "^crasher.*CrashLoopBackOff.*exited with code 3.*no database");
        await tab.SeeAsync(".log", "no database");
        await tab.ClickAsync("label", "Before the last restart");
        await tab.SeeAsync(".log", "starting");

        await tab.GoAsync("#/object?id=Pod/default/talker");
        await tab.SeeAsync(".log", "^line 1\n");
        int shown = await tab.Page.EvaluateExpressionAsync<int>(
            @"document.querySelector('.log').innerText.split('\n').length");
        await tab.SeeAsync(".log", $"\nline {shown + 2}");
        await tab.GoAsync("#/nodes");
        await tab.SeeAsync(".meter", @"Memory\s+[1-9].*iB of");
        Assert.That(tab.Errors, Is.Empty);
    }

    private static Task<Pod> CreateAsync(LiveCluster cluster, string name, string script) =>
        cluster.CreateAsync<Pod>($$"""
            {"metadata":{"name":"{{name}}","namespace":"default"},
             "spec":{"serviceAccountName":"own","automountServiceAccountToken":false,
              "containers":[{"name":"c","image":"{{TestContainerd.Image}}","args":["-c","{{script}}"]}]} }
            """);
}
