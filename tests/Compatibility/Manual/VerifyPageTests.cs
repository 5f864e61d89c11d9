namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the commands of keelson-verify work as they are written, and leave others' data alone.</summary>
internal sealed class VerifyPageTests : PageFixture
{
    private const string Page = "docs/store/verify.md";
    private const string Securing = "docs/operations/securing-the-store.md";

    private const string StartEtcd = """
        issue server IP:10.0.0.1,IP:10.0.0.2,IP:10.0.0.3; issue client DNS:client; issue root DNS:root
        for host in 10.0.0.{1,2,3}; do
            ip address replace $host/24 dev eth0
            printf '[Service]\nWorkingDirectory=%s\nExecStart=%s\n' ~ "$(command -v etcd) --name $host \
                --listen-client-urls https://$host:2379 --advertise-client-urls https://$host:2379 \
                --listen-peer-urls http://$host:2380 --initial-advertise-peer-urls http://$host:2380 \
                --initial-cluster $(seq 3 | sed 's|.*|10.0.0.&=http://10.0.0.&:2380|' | paste -sd,) \
                --cert-file server.crt --key-file server.key --client-cert-auth --trusted-ca-file ca.crt" \
                >/etc/systemd/system/etcd-$host.service
            systemctl start etcd-$host
        done
        printf '#!/bin/sh\nexec $2 $3 $4-$1\n' >/usr/local/bin/ssh; chmod +x /usr/local/bin/ssh
        until ctl put app/kept 1; do sleep 0.2; done
        ctl put other 2 --lease "$(ctl lease grant 9000 | cut -d ' ' -f 2)"
        ctl role add app; ctl role grant-permission app readwrite app/ --prefix
        for user in root app; do ctl user add $user:hunter2; ctl user grant-role $user $user; done
        ctl auth enable; echo hunter2 >password
        """;

    [Test]
    [Follows(Page, "Servers that it starts")]
    public void Servers_Launched_ShareOneReport()
    {
        PageMachine machine = BootWithTool();
        machine.Replacements["--server etcd"] = "--rate 2000 --server etcd";
        machine.Follow(ManualPage.Read(Page).Section("Servers that it starts"));

        Assert.That(
            machine.Run("cat both/report.html"),
            Does.Contain("<h2>Seconds without writes").And.Contain("<h2>CPU per call").And.Contain("<polyline"));
    }

    [Test]
    [Follows(Page, "A running store")]
    public void Etcd_WithTlsAndUsers_IsChecked_AndKeepsItsKeysLeasesAndHistory()
    {
        const string State = "ctl get '' --prefix -w fields | sed 1,4d; ctl lease list; ctl get app/kept --rev 2";
        PageMachine machine = BootWithTool();
        machine.Profile =
            ["ctl() { etcdctl --endpoints 10.0.0.1:2379 --cacert ca.crt --cert root.crt --key root.key \"$@\"; }"];
        IEnumerable<string> authority = ManualPage.Read(Securing).Section("TLS").Commands
            .TakeWhile(static line => !line.StartsWith("issue ", StringComparison.Ordinal));
        machine.Run([.. authority, StartEtcd]);
        string before = machine.Run(State);

        machine.Follow(ManualPage.Read(Page).Section("A running store"));

        Assert.That(machine.Run(State), Is.EqualTo(before).And.Contain("\"other\""));
        Assert.That(machine.Run("cat verify-*/*"), Does.Contain("<td>stop").And.Not.Contain("hunter2"));
    }

    [Test]
    [Follows(Page, "A Kubernetes API")]
    public void Api_IsChecked_AndKeepsNoNamespace()
    {
        PageMachine machine = BootWithTool();
        machine.Replacements["verify chaos"] = "verify chaos --seconds 15";
        machine.Start("keelson up --data-dir data", "ready\n");
        machine.Run("cp data/admin.kubeconfig .");

        machine.Follow(ManualPage.Read(Page).Section("A Kubernetes API"));

        Assert.That(machine.Run("kubectl --kubeconfig admin.kubeconfig get namespaces"), Does.Not.Contain("verify"));
    }

    private PageMachine BootWithTool()
    {
        var built = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        string tool = Path.Combine(built.Parent!.Parent!.FullName, "Keelson.Chaos", built.Name, "Keelson.Chaos.dll");
        PageMachine machine = Boot();
        machine.Write("tool", $"#!/bin/sh\nexec dotnet '{tool}' \"$@\"\n");
        machine.Run("install tool /usr/local/bin/keelson-verify");
        machine.Replacements["verify bench"] = "verify bench --rounds 1 --seconds 1 --warmup-seconds 0.2";
        return machine;
    }
}
