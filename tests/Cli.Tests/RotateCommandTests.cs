using System.Text;
using Keelson.Cli.Tests.Machines;
using Keelson.Client;
using Keelson.Objects.AppsV1;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests;

/// <summary>Goal: a single machine rotates its keys too, and brings its workloads and stored tokens along.</summary>
[Category("Native")]
internal sealed class RotateCommandTests
{
    private string _directory = null!;

    private ApiClient Admin => ApiClient.FromKubeconfig($"{_directory}/admin.kubeconfig");

    [SetUp]
    public void SetUp() => _directory = Directory.CreateTempSubdirectory("keelson-rotate-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_directory, recursive: true);

    [Test]
    public async Task CAs_AreReplaced_WithPodsAndTokenSecrets()
    {
        using KeelsonProcess up = await StartAsync();
        await Admin.CreateAsync(new Deployment
        {
            Metadata = { Namespace = "default", Name = "web" },
            Spec =
            {
                Selector = new() { MatchLabels = new() { ["app"] = "web" } },
                Template =
                {
                    Metadata = { Labels = new() { ["app"] = "web" } },
                    Spec = { Containers = [new() { Name = "web", Image = "web" }] },
                },
            },
        });
        string[] before = await WaitForAsync(ReadPodsAsync, static pods => pods.Length == 1);
        await Admin.CreateAsync(new Secret
        {
            Metadata =
            {
                Namespace = "default",
                Name = "token",
                Annotations = new() { ["kubernetes.io/service-account.name"] = "default" },
            },
            Type = "kubernetes.io/service-account-token",
        });
        string token = await WaitForAsync(ReadTokenAsync, static text => text.Length > 0);
        ApiClient former = Admin;

        using var rotate = KeelsonProcess.Start("rotate", "cas", "--restart-pods", "--data-dir", _directory);

        Assert.That(await rotate.WaitForExitAsync(), Is.Zero, rotate.Text);
        Assert.That(await ReadPodsAsync(), Has.Length.EqualTo(1).And.Not.EqualTo(before));
        Assert.That(await ReadTokenAsync(), Is.Not.Empty.And.Not.EqualTo(token));
        await Assert.ThrowsAsync<HttpRequestException>(() => former.ListAsync<Pod>("default"));
    }

    [Test]
    public async Task Encryption_ThatIsTurnedOnLater_CoversExistingSecrets_AndOutlastsItsFlag()
    {
        var secret = new Secret { Metadata = { Namespace = "default", Name = "token" }, StringData = new() };
        secret.StringData["token"] = "kept";
        using (KeelsonProcess plain = await StartAsync("--secrets-encryption=false"))
        {
            secret = await Admin.CreateAsync(secret);
        }

        using (KeelsonProcess encrypting = await StartAsync("--secrets-encryption"))
        {
            await WaitForAsync(
                () => Admin.GetAsync<Secret>("default", "token"),
                now => now.Metadata.ResourceVersion != secret.Metadata.ResourceVersion);
        }

        using (KeelsonProcess withoutFlag = await StartAsync())
        {
            Assert.That(await ReadTokenAsync(), Is.EqualTo("kept"));
        }

        File.Delete($"{_directory}/pki/secrets-encryption.yaml");
        using KeelsonProcess withoutKey = await StartAsync();
        Assert.That(ReadTokenAsync, Throws.InstanceOf<ApiException>());
        Assert.That($"{_directory}/pki/secrets-encryption.yaml", Does.Not.Exist, "a new key would hide the loss");
    }

    [Test]
    public async Task Encryption_ByDefault_WaitsUntilAllMastersWantIt()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes=0", "--secrets-encryption=false");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        await machines.RunAsync(1, "token", "delete", line[3]);
        string[] files = [.. from at in (int[])[1, 2] select $"{machines.DirectoryOf(at)}/pki/secrets-encryption.yaml"];
        await machines[2].WaitForLineAsync("the master m1 runs an earlier release or has other settings");
        Assert.That(files.Where(File.Exists), Is.Empty);

        await machines[1].KillAsync();
        await machines.UpAsync(1, "--simulated-nodes=0");

        await machines.UntilAsync("the key", () => Task.FromResult(files.All(File.Exists)));
        await machines.ExpectStatusAsync(1, 1, "two masters are worse than one", "1 warning");
        Assert.That(await File.ReadAllTextAsync(files[1]), Is.EqualTo(await File.ReadAllTextAsync(files[0])));
    }

    [Test]
    public async Task Master_ThatJoinsAClusterWhichEncryptsByDefault_SharesItsSecrets()
    {
        using var machines = new LoopbackMachines();
        static Secret Named(string name) =>
            new() { Metadata = { Namespace = "default", Name = name }, StringData = new() { ["word"] = name } };
        await machines.UpAsync(1, "--simulated-nodes=0");
        await machines.ClientOf(1).CreateAsync(Named("before"));

        await machines.JoinAsync(2, await machines.CreateLineAsync(1, "--master"));
        await machines.ClientOf(2).CreateAsync(Named("after"));

        string[] keys = Array.ConvertAll(
            [1, 2], at => File.ReadAllText($"{machines.DirectoryOf(at)}/pki/secrets-encryption.yaml"));
        Assert.That(keys[1], Is.EqualTo(keys[0]).And.Contain("secretbox"));
        foreach ((int master, string name) in ((int, string)[])[(2, "before"), (1, "after")])
        {
            Secret read = await machines.ClientOf(master).GetAsync<Secret>("default", name);
            Assert.That(Encoding.UTF8.GetString(read.Data!["word"]), Is.EqualTo(name));
        }
    }

    [Test]
    public async Task CAs_WithAMasterThatDoesNotAnswer_AreLeftAsTheyAre()
    {
        using var machines = new LoopbackMachines();
        await machines.UpAsync(1, "--simulated-nodes", "0");
        string[] line = await machines.CreateLineAsync(1, "--master");
        await machines.JoinAsync(2, line);
        // It keeps its place in the store's majority, but cannot write the key with which it would take part.
        Directory.CreateDirectory($"{machines.DirectoryOf(2)}/pki/rotation.key");

        (int code, string text) = await machines.RunAsync(1, "rotate", "cas", "--timeout", "2s");

        Assert.That(code, Is.Not.Zero, text);
        Assert.That(text, Does.Contain("the master m2").And.Contain("nothing was changed"));
        await machines.UntilAsync(
            "the withdrawal", async () => (await machines.RunAsync(1, "token", "create")).Text.Contains(line[5]));
    }

    private static async Task<T> WaitForAsync<T>(Func<Task<T>> read, Predicate<T> isDone)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        for (; ; await Task.Delay(50, deadline.Token))
        {
            if (await read() is var value && isDone(value))
            {
                return value;
            }
        }
    }

    private async Task<KeelsonProcess> StartAsync(params string[] flags)
    {
        var up = KeelsonProcess.Start(["up", "--data-dir", _directory, "--api-port=0", .. flags]);
        await up.WaitForLineAsync("Ctrl+C");
        return up;
    }

    private async Task<string[]> ReadPodsAsync() =>
    [
        .. from pod in (await Admin.ListAsync<Pod>("default")).Items
           where pod.Status.Phase == "Running"
           select pod.Metadata.Name,
    ];

    private async Task<string> ReadTokenAsync() => Encoding.UTF8.GetString(
        (await Admin.GetAsync<Secret>("default", "token")).Data?.GetValueOrDefault("token") ?? []);
}
