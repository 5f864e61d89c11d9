using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>Goal: the shipped image and manifest give a store of three members, on Keelson with containerd.</summary>
internal sealed class ImagePageTests : PageFixture
{
    private const string Store = "docs/store/kubernetes.md";
    private const string Heading = "In Kubernetes";
    private const string Scale = "Scale the StatefulSet";
    private const string Restore = "Restore the StatefulSet";
    private const string Containers = "docs/store/containers.md";

    [Test]
    [Follows(Store, Heading, Scale, Restore)]
    public void Members_RunWithoutRoot_KeepTheirDataAcrossRestarts_AndOneIsReplaced()
    {
        PageMachine machine = BootWithImage();
        machine.Run("keelson setup");
        machine.Profile = ["export KUBECONFIG=/var/lib/keelson/admin.kubeconfig"];
        string[] commands = [.. ManualPage.Read(Store).Section(Heading).Commands];
        machine.Run("kubectl label namespace default pod-security.kubernetes.io/enforce=restricted");
        machine.Run(commands[..5]);
        string service = machine.Run("kubectl get service keelson-store -o jsonpath={.spec.clusterIP}").Trim();
        machine.Profile = [.. machine.Profile, $"export ETCDCTL_ENDPOINTS={service}:2379"];
        machine.Await("etcdctl put ship beagle");
        Assert.That(
            machine.Run("ps -C keelson-store -o uid= | tr -d ' '"), Is.EqualTo("65532\n65532\n65532\n"));
        Assert.That(machine.Run("kubectl exec keelson-store-0 -- etcd --version"), Does.StartWith("etcd Version"));

        // All members come back at other addresses.
        machine.Run("kubectl delete pods --all");
        Array.ForEach([0, 1, 2], member => RequireData(machine, member));

        const string ThirdId = "etcdctl member list | awk -F ', ' '$3 == \"keelson-store-2\" { print $1 }'";
        machine.Profile = [machine.Profile[0], $"export ETCDCTL_ENDPOINTS={AddressOf(0)}"];
        string former = machine.Run(ThirdId).Trim();
        machine.Run(commands[5..]);
        RequireData(machine, 2);
        Assert.That(machine.Run(ThirdId).Trim(), Is.Not.Empty.And.Not.EqualTo(former));
        ScaleAndRestore(machine);
        machine.Run("keelson uninstall");
    }

    [Test]
    [Follows(Containers)]
    public void Image_InDocker_IsAStoreOrACluster()
    {
        PageMachine machine = BootWithImage();
        if (!machine.Try("command -v dockerd", "docker compose version").Succeeded)
        {
            Assert.Ignore("needs Docker's engine and Compose");
        }

        ManualPage page = ManualPage.Read(Containers);
        machine.Write("compose.yaml", page.Blocks("yaml").Single());
        machine.Start("dockerd --iptables=false", "API listen on");
        Assert.That(machine.Run(page.Commands), Does.Contain("is healthy").And.Contain(" Ready "));
        machine.Run("etcdctl put ship beagle", "docker exec store etcdctl endpoint health");
    }

    private static void ScaleAndRestore(PageMachine machine)
    {
        string[] scale = [.. ManualPage.Read(Store).Section(Scale).Commands];
        // Members are added and removed only when the others have been connected for a few seconds.
        machine.History.AddRange([scale[0], scale[3]]);
        machine.Await(scale[0]);
        machine.Run(scale[1..3]);
        RequireData(machine, 3);
        machine.Await(scale[3]);
        machine.Run(scale[4..]);

        ManualPage restore = ManualPage.Read(Store).Section(Restore);
        machine.Write("restore.yaml", restore.Blocks("yaml").Single());
        machine.Run("etcdctl snapshot save backup.db", "etcdctl del ship");
        machine.Run(restore.Commands);
        machine.Profile = [machine.Profile[0]];
        Array.ForEach([0, 1, 2], member => RequireData(machine, member));
    }

    private static string AddressOf(int member) =>
        $"$(kubectl get pod keelson-store-{member} -o jsonpath={{.status.podIP}}):2379";

    private static void RequireData(PageMachine machine, int member)
    {
        machine.Await($"kubectl wait pod/keelson-store-{member} --for condition=Ready --timeout 2s");
        Assert.That(
            machine.Run($"ETCDCTL_ENDPOINTS={AddressOf(member)} etcdctl get ship --print-value-only"),
            Is.EqualTo("beagle\n"));
    }

    /// <summary>A machine with the image and the manifest in its home directory.</summary>
    private PageMachine BootWithImage()
    {
        Assume.That(PeerPrograms.Keelson(), Has.Length.EqualTo(1), "the image needs the native program");
        if (!File.Exists("/usr/bin/busybox") || !File.Exists("/usr/bin/containerd"))
        {
            Assert.Ignore("needs containerd and busybox-static");
        }

        PageMachine machine = Boot(runsPods: true);
        RunningCommand.Run(
            $"{PeerPrograms.Root}/eng/image.sh",
            [PeerPrograms.Keelson()[0], "0.0.0", machine.PathOf("")],
            deadline: TimeSpan.FromMinutes(5)).RequireSuccess();
        return machine;
    }
}
