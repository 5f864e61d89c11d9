using Keelson.Client;
using Keelson.NodeAgent.Cri;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Tests.Nodes;

/// <summary>
/// Goal: a real containerd gets images from a private mirror and from archives, by the node's settings.
/// </summary>
[NonParallelizable]
[Category("Native")]
internal sealed class ImageSourceTests
{
    /// <summary>Nothing listens there, so only a mirror can have its images.</summary>
    private const string Origin = "localhost:1";

    private TestContainerd _containerd = null!;

    private string Data => $"{_containerd.Folder}/data";

    [SetUp]
    public void RequireContainers()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }

        _containerd = null!;
    }

    [TearDown]
    public async Task StopAsync() => await (_containerd?.DisposeAsync() ?? default);

    [TestCase("")]
    [TestCase(TestContainerd.Forky)]
    public async Task Pod_GetsItsImage_FromAMirrorWithACAAndALogin(string peer)
    {
        _containerd = await TestContainerd.StartAsync(TestContainerd.ProgramsOf(peer));
        using var mirror = new TestRegistry(_containerd.Folder);
        string hosts = $"{_containerd.Folder}/hosts/{Origin}/hosts.toml";
        await File.WriteAllTextAsync($"{_containerd.Folder}/keelson.yaml", $$"""
            registry-mirror: {"{{Origin}}": "https://{{mirror.Host}}"}
            registry-ca: {"{{mirror.Host}}": {{mirror.CAFile}}}
            registry-login: {"https://{{mirror.Host}}/v2/": "{{TestRegistry.Login}}"}
            """);
        await RunAsync(["--config", $"{_containerd.Folder}/keelson.yaml"], async _ =>
        {
            ApiClient client = ApiClient.FromKubeconfig($"{Data}/admin.kubeconfig");
            await client.CreateAsync(new Pod
            {
                Metadata = { Namespace = "default", Name = "app" },
                Spec =
                {
                    Containers = [new() { Name = "app", Image = $"{Origin}/app:1" }],
                    HostNetwork = true,
                    TerminationGracePeriodSeconds = 0,
                },
            });
            await Assert.ThatAsync(
                async () => (await client.GetAsync<Pod>("default", "app")).Status.Phase,
                Is.EqualTo("Running").After(60_000, 200));
        });
        Assert.That(await File.ReadAllTextAsync(hosts), Does.Not.Contain("ann"));

        await RunAsync([], static _ => Task.CompletedTask);
        Assert.That(hosts, Does.Not.Exist, "the file of a setting that is gone");
    }

    [Test]
    public async Task Archive_IsImportedOnce_AndAgainWhenItsImageIsGone()
    {
        const string Image = "localhost/offline:1";
        _containerd = await TestContainerd.StartAsync();
        Directory.CreateDirectory($"{Data}/images");
        TestImage.Write($"{Data}/images/offline.tar", Image, "/bin/sleep", "1");
        await File.WriteAllTextAsync($"{Data}/images/broken.tar", "no archive");
        using CriRuntime runtime = _containerd.Connect();

        await RunAsync(["--pod-manifest-path", $"{Data}/lost"], async up =>
        {
            Assert.That(up.Text, Does.Contain("importing"));
            using var status = KeelsonProcess.Start("status", "--data-dir", Data);
            await status.WaitForLineAsync("lost: there is no such directory");
            await status.WaitForLineAsync("broken.tar was not imported: expected an uncompressed tar archive");
        });
        await RunAsync([], async up =>
        {
            Assert.That(up.Text, Does.Not.Contain("importing"));
            await runtime.RemoveImageAsync(Image, default);
        });
        await RunAsync([], static _ => Task.CompletedTask);

        Assert.That(await runtime.ImageStatusAsync(Image, default), Is.Not.Null);
    }

    private async Task RunAsync(string[] flags, Func<KeelsonProcess, Task> check)
    {
        using var up = KeelsonProcess.Start(
            ["up", "--data-dir", Data, "--api-port=0", "--container-runtime-endpoint", _containerd.Socket, .. flags]);
        await up.WaitForLineAsync("ready");
        try
        {
            await check(up);
        }
        finally
        {
            up.Terminate();
            await up.WaitForExitAsync();
        }
    }
}
