using System.Text;
using Keelson.Cli.Commands;
using Keelson.Cli.Flags;
using Keelson.Cli.Tests.Machines;
using Keelson.Client;
using Keelson.Hosting.Flags;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Flags;

/// <summary>Goal: every flag can stand in the configuration file, and a mistake is named with its line.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ConfigFileTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-config-").FullName;

    private string Config => Path.Combine(_folder, "config.yaml");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <param name="added">@ stands for the file's directory.</param>
    [TestCase("up", "", "")]
    [TestCase("up", "---\n# nothing yet\n", "")]
    [TestCase("up", "max-pods: 250\nkeep-pods: true\ndns: false", "--max-pods=250 --keep-pods=true --dns=false")]
    [TestCase("up --max-pods=9 --tls-san a", "max-pods: 250\ntls-san: [b]", "")]
    [TestCase("up", "tls-san:\n- a.example\n- 10.0.0.1", "--tls-san=a.example --tls-san=10.0.0.1")]
    [TestCase("up", "node-labels: {version: 1.10, ssd: yes}", "--node-labels=version=1.10 --node-labels=ssd=yes")]
    [TestCase("up", "allowed-unsafe-sysctls: [kernel.msg*, net.*]", "--allowed-unsafe-sysctls=kernel.msg*,net.*")]
    [TestCase("up", "eviction-hard:\nmax-pods: 1", "--eviction-hard  --max-pods=1")]
    [TestCase("up", "data-dir: data\nbackup-dir: /b", "--data-dir=@/data --backup-dir=/b")]
    [TestCase("join 10.0.0.1", "data-dir: data\nnode-ip: 10.0.0.2", "--data-dir=@/data --node-ip=10.0.0.2")]
    [TestCase("join --master", "backup-keep: 2\nwithout: oidc-ca-file", "--backup-keep=2 --without=oidc-ca-file")]
    [TestCase("up --help", "nonsense: 1", "")]
    [TestCase("status", "nonsense: 1", "")]
    public void Keys_BecomeFlags_UnlessTheCommandLineHasThem(string line, string text, string added)
    {
        File.WriteAllText(Config, text);
        Assert.That(Added(line), Is.EqualTo(added));
    }

    [Test]
    public void File_AsWindowsEditorsSaveIt_IsRead()
    {
        foreach (Encoding encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode])
        {
            File.WriteAllText(Config, "max-pods: 250\r\nlog-level: info \r\n", encoding);
            Assert.That(Added("up"), Is.EqualTo("--max-pods=250 --log-level=info"));
        }
    }

    [TestCase("up", "max-pods: 1\n\nnode-label:\n- a=b", ":3: unknown key node-label; the nearest is node-labels")]
    [TestCase("up", "maxPods: 1", ":1: unknown key maxPods; the nearest is max-pods")]
    [TestCase("up", "node-name: a", ":1: unknown key node-name; the nearest is hostname-override")]
    [TestCase("up", "cluster-init: true", ":1: unknown key cluster-init; `keelson up --help` lists")]
    [TestCase("up", "hostname-override:", ":1: --hostname-override takes a name")]
    [TestCase("up", "backup-dir: ~/backups", ":1: --backup-dir takes a path, and ~ is not expanded")]
    [TestCase("up", "registry-ca: {a.test: $HOME/ca.crt}", ":1: --registry-ca takes a path, and $HOME is not")]
    [TestCase("up", "joined: true", ":1: unknown key joined")]
    [TestCase("up", "dns: true\nmax-pods: many", ":2: --max-pods takes a positive number, not \"many\"")]
    [TestCase("up", "keep-pods: yes", ":1: keep-pods takes true or false, not \"yes\"")]
    [TestCase("up", "max-pods: 1\nmax-pods: 2", ":2: max-pods is already set in line 1")]
    [TestCase("up", "tls-san: [[a]]", ":1: tls-san takes a value, a list of values or a mapping")]
    [TestCase("up", "- max-pods", ":1: expected lines such as")]
    [TestCase("up", "dns: true\n\tmax-pods: 1", ": yaml: line ")]
    [TestCase("up", "dns: true\n---\nmax-pods: 1", ":2: expected one document")]
    [TestCase("up", "force-new-cluster: true", ":1: force-new-cluster is for the command line only")]
    [TestCase("join", "certificate-key: a", ":1: certificate-key is for the command line only")]
    [TestCase("join 10.0.0.1", "api-port: 1", ":1: api-port is not for a node, which this machine is")]
    [TestCase("up", "node-labels: [node-role.kubernetes.io/worker=]", "may not give itself this label")]
    [TestCase("up", "node-labels: [ssd]", "--node-labels ssd: expected KEY=VALUE")]
    [TestCase("up", "register-with-taints: gpu:Never", "expected KEY=VALUE:EFFECT")]
    [TestCase("up", "system-reserved: {gpu: 1}", "expected RESOURCE=AMOUNT")]
    [TestCase("up", "kube-reserved: {memory: lots}", ":1: --kube-reserved memory=lots: ")]
    [TestCase("up", "kube-reserved: {cpu: 1}\nsystem-reserved: {cpu: 9999}", "nothing is left for pods")]
    [TestCase("up", "eviction-soft: memory.available<1Gi", "needs a grace period")]
    [TestCase("up", "image-credential-provider-config: a", "needs --image-credential-provider-bin-dir")]
    public void Mistake_IsNamed(string line, string text, string error)
    {
        File.WriteAllText(Config, text);
        Assert.That(
            () => Added(line),
            Throws.TypeOf<FormatException>().With.Message.StartsWith(Config).And.Message.Contains(error));
    }

    [Test]
    public void File_ThatIsMissing_IsAMistake() =>
        Assert.That(() => Added("up"), Throws.TypeOf<FormatException>().With.Message.Contains("cannot be read"));

    [Test]
    [Category("Native")]
    public async Task Masters_RunByTheirFile_ApplyManifests_AndBackUp()
    {
        using var machines = new LoopbackMachines();
        await File.WriteAllTextAsync(
            Config, "simulated-nodes: 0\nmanifests-dir: apps\nbackup-interval: 1s\nbackup-keep: 1");
        string apps = Directory.CreateDirectory(Path.Combine(_folder, "apps")).FullName;
        await File.WriteAllTextAsync($"{apps}/a.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}");
        await File.WriteAllTextAsync($"{apps}/b.yaml", "{apiVersion: v1, kind: Pood, metadata: {name: web}}");
        await machines.UpAsync(1, "--config", Config);
        await machines.JoinAsync(2, [.. await machines.CreateLineAsync(1, "--master"), "--config", Config]);
        await machines.ExpectStatusAsync(
            2, 1, "1 of 2 files applied", "b.yaml:1: Pood web: v1 has no such kind", "volumes are not in it");

        (int code, string text) = await machines.RunAsync(2, "certificates");
        Assert.That(code, Is.Zero, text);
        Assert.That(text, Does.Match(@"pki/store-peer\.crt +\S+ +36\d +automatic"));

        (code, text) = await machines.RunAsync(2, "kubeconfig", $"--server={machines.AddressOf(1)}:26443");
        Assert.That(code, Is.Zero, text);
        string kubeconfig = Path.Combine(_folder, "laptop");
        await File.WriteAllLinesAsync(kubeconfig, text.Split('\n').Where(static line => !line.StartsWith("Whoever")));
        await machines[2].KillAsync();
        await machines.JoinAsync(2, "join", "--config", Config);
        var laptop = ApiClient.FromKubeconfig(kubeconfig);
        await machines.UntilAsync("a read", async () => await laptop.FindAsync<Namespace>("", "shop") is not null);
    }

    private string Added(string line)
    {
        string[] words = [.. line.Split(' '), "--config", Config];
        // Some options belong to several commands, so they are put together one test at a time.
        lock (UnitPlanner.Roles)
        {
            if (!MachineFlags.ReadsFile(words))
            {
                return "";
            }

            var machine = new MachineFlags(Program.CreateCommands());
            var typed = FlagSet.Parse(words[1..]);
            Assert.That(machine.Merge(words[0], typed).Errors, Is.Empty);
            return string.Join(' ', machine.ReadFile(words[0], typed).ToWords())
                .Replace(_folder, "@", StringComparison.Ordinal);
        }
    }
}
