using System.Runtime.InteropServices;
using Keelson.Compatibility.Processes;

namespace Keelson.Compatibility.Manual;

/// <summary>
/// Goal: the sample web service runs as its manifest says, loses a pod with its volume, and loses no write. The machine
/// has no internet, so the image is made of this machine's .NET.
/// </summary>
[Category("Slow")]
internal sealed class StatefulSetSampleTests : PageFixture
{
    private const string Page = "docs/embedding/replication.md";
    private const string Section = "In Kubernetes";

    /// <summary>$1: the root of .NET; $2: the sample; $3: the archive. .NET loads OpenSSL by itself.</summary>
    private const string PackLayer = """
        tar --create --dereference --hard-dereference --file "$3" --mode a+rX "$1"/{dotnet,host,shared} "$2" $(
            { ls /usr/lib/*/libssl.so.3; ldd /usr/lib/*/libssl.so.3 "$1/dotnet" "$1"/shared/*/*/*.so |
                grep -oP '\s\K/\S+'; } | sort -u)
        """;

    private const string Write = """
        service=$(kubectl get service notes -o 'jsonpath={.spec.clusterIP}'); echo writing
        for ((n = 0; ; n++)); do
            [ ! -e stop ] || exit 0
            ! curl -fsm 10 -X PUT -d text "$service/notes/$n" || echo $n >>acknowledged
            sleep 0.05
        done
        """;

    [Test]
    [Follows(Page, Section)]
    public void Pod_ThatLosesItsVolumeUnderWrites_ComesBackWithAllOfThem()
    {
        Assume.That(File.Exists("/usr/bin/busybox") && File.Exists("/usr/bin/containerd"), "needs containerd, busybox");
        string[] commands = [.. ManualPage.Read(Page).Section(Section).Commands];
        PageMachine machine = Boot(runsPods: true);
        WriteImages(machine);
        machine.Write("statefulset.yaml", File.ReadAllText($"{PeerPrograms.Root}/samples/WebNotes/statefulset.yaml"));
        machine.Run("keelson setup --images-dir images");
        machine.Profile = ["export KUBECONFIG=/var/lib/keelson/admin.kubeconfig"];
        machine.Run(commands[..2]);
        machine.Write("write.sh", $"{machine.Profile[0]}\n{Write}");
        RunningCommand writer = machine.Start("bash write.sh", "writing");
        machine.Await("[ $(wc -l <acknowledged) -gt 20 ]");

        machine.Run(commands[2..]);
        machine.Await("kubectl wait pod/notes-0 --for condition=Ready");
        machine.Run("touch stop");
        writer.WaitForEnd().RequireSuccess();

        Assert.That(machine.Run("kubectl logs notes-0"), Does.Contain("asking the others to replace it"));
        string kept = machine.Run("curl -fs $(kubectl get pod notes-0 -o 'jsonpath={.status.podIP}'):8080/notes");
        Assert.That(kept.Split('"'), Is.SupersetOf(File.ReadAllLines(machine.PathOf("acknowledged"))));
    }

    private static void WriteImages(PageMachine machine)
    {
        const string Sample = "Keelson.Samples.WebNotes";
        var tests = new DirectoryInfo(TestContext.CurrentContext.TestDirectory);
        string built = Path.GetFullPath($"{tests.FullName}/../../{Sample}/{tests.Name}");
        string dotnet = Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}/../../..");
        string layer = machine.PathOf("layer.tar");
        RunningCommand.Run("bash", ["-c", PackLayer, "pack", dotnet, built, layer]).RequireSuccess();
        string images = Directory.CreateDirectory(machine.PathOf("images")).FullName;
        TestImage.Write(
            $"{images}/notes.tar", "docker.io/library/notes:1", File.ReadAllBytes(layer),
            [$"{dotnet}/dotnet", $"{built}/{Sample}.dll", $"--contentRoot={built}"]);
    }
}
