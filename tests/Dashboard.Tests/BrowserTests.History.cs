using Keelson.Objects.AppsV1;
using Keelson.Objects.BatchV1;
using Keelson.Objects.CoreV1;
using Keelson.Objects.RbacV1;
using Keelson.Processes;

namespace Keelson.Dashboard.Tests;

/// <summary>Workloads without pods, and the ways from a deletion back to its object.</summary>
internal sealed partial class BrowserTests
{
    [Test]
    [DependsOnTest(nameof(Crash_AfterARestart_ShowsTheLastLines_AndTheChangeBeforeTheRestart))]
    public async Task Workloads_WhosePodsAreRefused_AreProblems_WithTheChangeThatCausedIt()
    {
        static string Of(string name, string spec, string pod) => $$"""
            {"metadata":{"name":"{{name}}","namespace":"tight"},"spec":{ {{spec}}
             "template":{"metadata":{"labels":{"a":"b"} },"spec":{ {{pod}}
              "containers":[{"name":"c","image":"i"}]} } } }
            """;

        const string Selector = """ "selector":{"matchLabels":{"a":"b"}}, """;
        const string Nobody = """ "serviceAccountName":"nobody", """;
        await _cluster.CreateAsync<Namespace>("""{"metadata":{"name":"tight"}}""");
        await _cluster.CreateAsync<StatefulSet>(Of("set", Selector, Nobody));
        await _cluster.CreateAsync<DaemonSet>(Of("daemon", Selector, Nobody));
        await _cluster.CreateAsync<Job>(Of("job", "", Nobody + """ "restartPolicy":"Never", """));
        await _cluster.CreateAsync<Deployment>(
            Of("keelson-check-x", Selector, Nobody).Replace("tight", "kube-system", StringComparison.Ordinal));
        await _cluster.CreateAsync<Deployment>(Of("deployment", Selector, Nobody));

        await _tab.GoAsync("#/?ns=tight");
        foreach (string name in (string[])["set", "daemon", "job", "deployment"])
        {
            await _tab.SeeAsync("a.problem", $@"^{name}\s.*FailedCreate.*nobody");
        }

        await _tab.ClickAsync("a.problem", @"^job\s");
        await _tab.SeeAsync(".suspect .added", "serviceAccountName: nobody");
        await _tab.GoAsync("#/workloads");
        await _tab.SeeAsync("tr", "^deployment");
        await _tab.MissAsync("tr", "keelson-check-");
        await _cluster.Client.DeleteAsync<Deployment>("kube-system", "keelson-check-x");
        await _cluster.Client.DeleteAsync<Namespace>("", "tight");
    }

    [Test]
    [DependsOnTest(nameof(Workloads_WhosePodsAreRefused_AreProblems_WithTheChangeThatCausedIt))]
    public async Task Undo_PastedIntoAnotherShell_BringsItBackHere_AndNeverRevertsAnEdit()
    {
        const string Name = "it's\u202eodd";
        await _cluster.CreateAsync<Namespace>("""{"metadata":{"name":"plain"}}""");
        await _cluster.CreateAsync<Role>($$"""{"metadata":{"name":"{{Name}}","namespace":"plain"} }""");
        await _cluster.Client.DeleteAsync<Role>("plain", Name);
        await _tab.SeeAsync("option", "^plain$");
        await _tab.GoAsync("#/timeline?q=deleted+role");
        await _tab.ClickAsync("summary", "deleted Role it's");
        await _tab.MissAsync("summary", "created");
        await _tab.SeeAsync(".command pre", "^keelson history");
        await _tab.Page.FocusAsync(".command button");
        await _tab.Page.Keyboard.PressAsync("Enter");
        await _tab.SeeAsync(".command button", "Copied");
        string line =
            await _tab.Page.EvaluateExpressionAsync<string>("document.querySelector('.command pre').innerText");

        ProcessResult first = await _cluster.PasteAsync(line);
        Assert.That(first.Succeeded, Is.True, first.Text);
        await _cluster.PatchAsync<Role>("plain", Name, """{"metadata":{"labels":{"edited":"yes"}}}""");
        await _tab.SeeAsync(".body", "exists now");
        await _tab.MissAsync(".command");
        Assert.That((await _cluster.PasteAsync(line)).Text, Does.Contain("already exists"));

        await _tab.ClickAsync(".body a", "odd");
        await _tab.SeeAsync("h1", "odd");
        Assert.That(await _tab.Page.GetTitleAsync(), Does.Contain(@"it's\u202eodd"));
    }

    [Test]
    [DependsOnTest(nameof(Undo_PastedIntoAnotherShell_BringsItBackHere_AndNeverRevertsAnEdit))]
    public async Task GoingBack_ReturnsToThePlaceInTheList()
    {
        await _tab.GoAsync("#/timeline");
        await _tab.SeeAsync("h1", "Timeline");
        await _tab.SeeAsync("summary", "created Role");
        Assert.That(await _tab.Page.EvaluateExpressionAsync<int>("scrollTo(0, 600), scrollY"), Is.EqualTo(600));
        await _tab.GoAsync("#/store");
        await _tab.SeeAsync("a.problem", "Store space.*OK.*used");
        await _tab.Page.EvaluateExpressionAsync("history.back()");
        await _tab.SeeAsync("summary", "created Role");
        await _tab.Page.WaitForExpressionAsync("scrollY === 600");
    }

    [Test]
    [DependsOnTest(nameof(GoingBack_ReturnsToThePlaceInTheList))]
    public async Task Browser_IsStartedWithAFile_ThatLeadsToTheLink()
    {
        string folder = Directory.CreateDirectory(Path.Combine(_cluster.DataDirectory, "browser")).FullName;
        string opener = Path.Combine(folder, "xdg-open");
        await File.WriteAllTextAsync(opener, "#!/bin/sh\necho \"opened $1\"\n");
        await Subprocess.RunAsync("chmod", "+x", opener);
        using var started = KeelsonProcess.StartWrapped("env", [
            "DISPLAY=:9", $"PATH={folder}:{Environment.GetEnvironmentVariable("PATH")}", .. KeelsonProcess.Program,
            "dashboard", "--kubeconfig", _cluster.Kubeconfig]);
        string file = (await started.WaitForLineAsync("opened ")).Trim()["opened ".Length..];

        await _tab.Page.GoToAsync("about:blank");
        await _tab.Page.GoToAsync(new Uri(file).AbsoluteUri);
        await started.WaitForLineAsync("That link is used up");
        await _tab.SeeAsync("h1", "Overview");
        // This dashboard has never seen the namespace, unless its deletion is slow.
        await _tab.SeeAsync("option", "^tight$");
        await _tab.Page.GoToAsync($"http://{LiveCluster.LinkOf(_dashboard).Authority}/");
        await _tab.SeeAsync("h1", "Overview");
        started.Terminate();
        await started.WaitForExitAsync();
        Assert.That(file, Does.Not.Exist);
    }
}
