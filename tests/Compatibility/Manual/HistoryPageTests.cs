namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the manual's commands for the history and the dashboard work as they are written.</summary>
internal sealed class HistoryPageTests : PageFixture
{
    private const string Page = "docs/kubernetes/history.md";
    private const string Dashboard = "docs/kubernetes/dashboard.md";
    private const string Ready = "Ctrl+C";

    [Test]
    [Follows(Page)]
    [Follows(Dashboard)]
    public void History_OnAnotherMachineAndMaster_ListsChanges_AndBringsAnObjectBack()
    {
        (PageMachine first, PageMachine second, PageMachine laptop) = (Boot(), Boot(), Boot());
        ManualPage page = ManualPage.Read(Page);
        first.Start("keelson up --bind-address 0.0.0.0 --simulated-nodes 1", Ready);
        second.Start($"{first.Run("keelson token create --master").Trim()} --data-dir data", Ready);
        first.Run(
            "export KUBECONFIG=data/admin.kubeconfig",
            "kubectl create namespace shop",
            "kubectl -n shop create deployment web --image nginx:1.28",
            "kubectl -n shop create configmap settings --from-literal timeout=30s",
            "kubectl -n shop set image deployment/web nginx=nginx:1.29");
        laptop.Replacements["14:05"] = first.Run("date +%T; sleep 1").Trim();
        first.Run("kubectl --kubeconfig data/admin.kubeconfig -n shop delete configmap settings");
        laptop.Write("config", second.Run("keelson kubeconfig"));
        laptop.Run("mkdir .kube && mv config .kube");

        Assert.That(
            laptop.Run(page.Section("What changed").Commands),
            Does.Contain("+      - image: nginx:1.29").And.Match(@"keelson-admin +configmap/settings +deleted"));
        Assert.That(first.Try("keelson history cm settings -n shop").Errors, Does.Contain("To bring it back"));
        laptop.Run(page.Section("Bring an object back").Commands);
        Assert.That(laptop.Run("kubectl -n shop get configmap settings -o yaml"), Does.Contain("timeout: 30s"));

        laptop.Run("kubectl -n shop create secret generic db --from-literal a=b");
        laptop.Replacements["10m"] = laptop.Run("date +%T; sleep 1").Trim();
        laptop.Run("kubectl delete namespace shop");
        Assert.That(laptop.Try("keelson history namespace/shop").Errors, Does.Contain("keelson history -n shop --at"));
        Assert.That(laptop.Try("keelson history cm/misspelt -n shop --at 0s").Errors, Does.Contain("did not exist at"));
        Assert.That(
            laptop.Try($"keelson history -n shop --at {laptop.Replacements["10m"]}").Errors,
            Does.StartWith("Not printed: secrets/db"));
        laptop.Run(page.Section("Bring a namespace back").Commands);
        laptop.Run("kubectl -n shop get configmap/settings deployment/web");

        const string AsSupport = "kubectl --as someone --as-group support get --raw";
        const string Changes = "/apis/history.keelson/v1/namespaces/shop/changes";
        Assert.That(laptop.Try($"{AsSupport} {Changes}").Errors, Does.Contain("forbidden"));
        laptop.Write("history-reader.yaml", page.Blocks("yaml").Single());
        laptop.Run([.. page.Section("Access").Commands, $"{AsSupport} {Changes} | grep settings"]);
        Assert.That(laptop.Run("kubectl get --raw /keelson/store"), Does.Match("m1.*m2.*\"leader\":\"m[12]\""));
        laptop.Interrupt(laptop.Start(ManualPage.Read(Dashboard).Commands.Single(), Ready));
    }

    [Test]
    public void History_OverARealEtcd_WorksAndSaysItsLimits()
    {
        PageMachine machine = Boot();
        machine.Start("etcd --log-level error");
        machine.Start("keelson apiserver", Ready);
        machine.Run("kubectl --kubeconfig data/admin.kubeconfig create configmap a --from-literal b=c");

        ProcessResult result = machine.Try("keelson history configmap/a");
        Assert.That(result.Output, Does.Contain("+  b: c"));
        Assert.That(result.Errors, Does.Contain("the store is external, so the history is limited to 16 MiB"));
    }
}
