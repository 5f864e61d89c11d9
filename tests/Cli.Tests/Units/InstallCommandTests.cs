using Keelson.Cli.Commands;
using Keelson.Cli.Tests.Machines;
using Keelson.Hosting.Flags;
using Keelson.Tools.Units;

namespace Keelson.Cli.Tests.Units;

/// <summary>Goal: a unit runs what was typed, has no secret, and is written only if it can work.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class InstallCommandTests : IDisposable
{
    private const string Analyzer = "/usr/bin/systemd-analyze";

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-units-").FullName;

    private string Unit => Path.Combine(_folder, "keelson.service");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <param name="line">Behind "keelson install".</param>
    /// <param name="parts">Of the unit; @ stands for the current directory.</param>
    [TestCase("up", " up --data-dir=@/data\n", "ConditionPathExists=@/data/pki", "Restart=on-failure")]
    [TestCase(
        "up --data-dir d --container-runtime-endpoint unix:///run/crio/crio.sock",
        " up --data-dir @/d --container-runtime-endpoint /run/crio/crio.sock --keep-pods\n",
        "Wants=network-online.target crio.service\nAfter=network-online.target crio.service remote-fs.target\n")]
    [TestCase("up --container-runtime-endpoint=/c.sock --keep-pods=false", "=false --data-dir", "containerd.service")]
    [TestCase("up --audit-policy-file p --audit-log-path -", " @/p --audit-log-path - ")]
    [TestCase("join --without oidc-ca-file --data-dir /d", " join --data-dir=/d --without=oidc-ca-file")]
    [TestCase("store -name one --log-outputs=stderr,a.log", "=stderr,@/a.log --data-dir=@/one.etcd\n", "on-failure")]
    [TestCase("apiserver --etcd-servers http://127.0.0.1:2379 --data-dir=../d/../e", "/e\n", "Restart=always")]
    [TestCase("apiserver --runtime-config apps/v1=true --kubelet-certificate-authority c", " apps/v1=true ", " @/c ")]
    [TestCase("controllers --kubeconfig k", " controllers --kubeconfig @/k\n", "NoNewPrivileges=yes")]
    [TestCase("scheduler --kubeconfig=k", " scheduler --kubeconfig=@/k\n", "SyslogIdentifier=keelson-scheduler")]
    [TestCase("node --kubeconfig /k --pod-manifest-path m", " @/m --root-dir=@/node-data\n", "KillMode=process")]
    [TestCase("proxy --kubeconfig /k --resolv-conf r", " @/r --root-dir=/var/lib/keelson\n")]
    public void Line_BecomesAUnit(string line, params string[] parts)
    {
        string unit = UnitOf(line.Split(' ')).Replace(Environment.CurrentDirectory, "@", StringComparison.Ordinal);
        Assert.That(parts.Where(part => !unit.Contains(part, StringComparison.Ordinal)), Is.Empty, unit);
    }

    [TestCase("up --api-prot 1", "--api-prot")]
    [TestCase("up --api-port many", "--api-port")]
    [TestCase("up --data-dir ", "--data-dir takes a path, and got an empty one")]
    [TestCase("up --data-dir a\nb", "control characters")]
    [TestCase("up --force-new-cluster", "is for one start")]
    [TestCase("join --master --force-new-cluster", "is for one start")]
    [TestCase("up --registry-login a.test=u:p", "every user can read a unit")]
    [TestCase("join --registry-login:a.test=u:p", "every user can read a unit")]
    [TestCase("store --force-new-cluster", "is for one start")]
    [TestCase("store --nmae one", "nmae")]
    [TestCase("store --version", "starts no server")]
    [TestCase("scheduler", "add --kubeconfig FILE")]
    [TestCase("join 127.0.0.1 --api-port 1", "`keelson node --help`")]
    [TestCase("join 127.0.0.1 --token secret", "--token takes a token")]
    public void Mistake_IsNamed(string line, string sentence) =>
        Assert.That(() => UnitOf(line.Split(' ')), Throws.TypeOf<FormatException>().With.Message.Contains(sentence));

    [TestCase("up", " up --config @/config.yaml --keep-pods\n", "@/own/pki")]
    [TestCase("join 10.0.0.1 --dns=false", " --data-dir=@/own --config @/config.yaml --dns=false\n", "crio")]
    public void ConfigFile_IsPlannedFor_AndKeepsItsFlags(string line, params string[] parts)
    {
        string file = Path.Combine(_folder, "config.yaml");
        File.WriteAllText(file, "data-dir: own\nmax-pods: 9\ncontainer-runtime-endpoint: /run/crio/crio.sock\n");
        string unit = UnitOf([.. line.Split(' '), "--config", file]).Replace(_folder, "@", StringComparison.Ordinal);
        Assert.That(parts.Where(part => !unit.Contains(part, StringComparison.Ordinal)), Is.Empty, unit);
        Assert.That(unit, Does.Not.Contain("max-pods"));
    }

    [Test]
    public void OddPath_IsQuotedAsEachSettingNeedsIt() => Assert.That(
        UnitOf("up", "--data-dir", """/a b/100%/$HOME/"x"\y;"""),
        Does.Contain(""" up --data-dir "/a b/100%%/$$HOME/\"x\"\\y;" """.TrimEnd())
            .And.Contain("""RequiresMountsFor="/a b/100%%/$HOME/\"x\"\\y;" """.TrimEnd())
            .And.Contain("""ConditionPathExists=/a b/100%%/$HOME/"x"\y;/pki"""));

    [Test]
    [Category("System")]
    public async Task UnitsOfAllRoles_PassSystemdsOwnCheck()
    {
        if (!File.Exists(Analyzer))
        {
            Assert.Ignore($"needs {Analyzer}");
        }

        foreach (string role in UnitPlanner.Roles)
        {
            string[] flags = role switch
            {
                "up" or "join" or "store" => ["--data-dir", """/a b/100%/$HOME/"x"\y;"""],
                "apiserver" => ["--etcd-servers", "http://127.0.0.1:2379"],
                _ => ["--kubeconfig", "/k"],
            };
            await File.WriteAllTextAsync(Path.Combine(_folder, $"k-{role}.service"), UnitOf([role, .. flags]));
        }

        using var check = KeelsonProcess.StartWrapped(Analyzer, ["verify", .. Directory.GetFiles(_folder)]);
        Assert.That(await check.WaitForExitAsync(), Is.Zero, () => check.Text);
        Assert.That(check.Text, Does.Not.Match(@"k-\w+\.service"));
    }

    [Test]
    [Category("Native")]
    public async Task Join_JoinsFirst_KeepsNoSecret_AndIsRemoved()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1);
        string[] join = await machines.CreateLineAsync(1, "--master");
        string[] line = ["install", "--unit-dir", _folder, .. join, .. machines.FlagsOf(2)];
        Assert.That((await machines.RunAsync(2, [.. line, "--print"])).Text, Does.Contain("[Service]"));
        await File.WriteAllTextAsync(Unit, "[Service]");
        Assert.That((await machines.RunAsync(2, line)).Text, Does.Contain("was not written by `keelson install`"));
        Assert.That(machines.DirectoryOf(2), Does.Not.Exist);
        File.Delete(Unit);
        string[] wrong = [.. line.Select(word => word == join[^1] ? new string('0', 64) : word)];
        Assert.That((await machines.RunAsync(2, wrong)).Code, Is.EqualTo(1));
        Assert.That(Directory.GetFiles(_folder), Is.Empty);

        (int code, string text) = await machines.RunAsync(2, line);
        Assert.That(code, Is.Zero, text);
        string unit = await File.ReadAllTextAsync(Unit);
        Assert.That(join[1..].Where(word => unit.Contains(word, StringComparison.Ordinal)), Is.Empty);
        string start = unit.Split('\n').Single(static item => item.StartsWith("ExecStart=", StringComparison.Ordinal));
        string[] words = [.. start["ExecStart=".Length..].Split(' ').Select(static word => word.Trim('"'))];
        using var service = KeelsonProcess.StartWrapped(words[0], words[1..]);
        await service.WaitForLineAsync("Ctrl+C");
        (code, text) = await machines.RunAsync(2, "install", "--unit-dir", _folder, "join", "--log-level", "info");
        Assert.That((code, text.Split(' ')[0]), Is.EqualTo((0, "replaced")), text);

        string link = Path.Combine(_folder, "multi-user.target.wants", "keelson.service");
        Directory.CreateDirectory(Path.GetDirectoryName(link)!);
        File.CreateSymbolicLink(link, Unit);
        Assert.That((await machines.RunAsync(2, "install", "--unit-dir", _folder, "--remove", "join")).Code, Is.Zero);
        Assert.That(Directory.GetFiles(_folder, "*", SearchOption.AllDirectories), Is.Empty);
    }

    /// <summary>Some options belong to several commands, so they are put together one test at a time.</summary>
    private static string UnitOf(params string[] words)
    {
        lock (UnitPlanner.Roles)
        {
            return UnitFile.Of(new UnitPlanner(Program.CreateCommands()).Read(words[0], FlagSet.Parse(words[1..])));
        }
    }
}
