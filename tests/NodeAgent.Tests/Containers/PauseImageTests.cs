using System.Runtime.InteropServices;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Runtime;
using Keelson.Processes;

namespace Keelson.NodeAgent.Tests.Containers;

/// <summary>Goal: sandboxes start without a registry, and a user's image is never displaced.</summary>
[NonParallelizable]
[Category("System")]
public sealed class PauseImageTests
{
    private const string Standard = "registry.k8s.io/pause:3.10";

    [SetUp]
    public void RequireContainers()
    {
        if (TestContainerd.Error is { } error)
        {
            Assert.Ignore(error);
        }
    }

    [Test]
    public async Task Image_IsSuppliedWheneverItIsMissing_AndOnlyThen(
        [Values("", TestContainerd.Trixie, TestContainerd.Forky)] string peer)
    {
        using var network = new NetworkNamespace();
        await using var daemon =
            await TestContainerd.StartAsync(TestContainerd.ProgramsOf(peer), network.Path, Standard);
        using CriRuntime runtime = daemon.Connect();
        Assert.That(await new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, default), Is.Null);
        RuntimeImage ours = (await runtime.ListImagesAsync(default)).Single(image => image.Names.Contains(Standard));
        Assert.That(ours.IsPinned);

        await runtime.RemoveImageAsync(ours.Id, default);
        Assert.That(await new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, default), Is.Null);

        await runtime.RemoveImageAsync(ours.Id, default);
        daemon.Import(Standard, "/bin/sleep", "1000");
        Assert.That(await new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, default), Is.Null);
        Assert.That((await runtime.ImageStatusAsync(Standard, default))!.Id, Is.Not.EqualTo(ours.Id));
        Assert.That(await runtime.ListPodSandboxAsync("", default), Is.Empty);
    }

    [Test]
    public async Task Image_OfTheUsersChoice_IsNamedIfItIsMissing()
    {
        const string Chosen = "localhost:1/pause:3.10";
        using var network = new NetworkNamespace();
        await using var daemon = await TestContainerd.StartAsync(network: network.Path, sandboxImage: Chosen);
        using CriRuntime runtime = daemon.Connect();
        Assert.That(
            PauseImage.NameIn(await new TrialSandbox(runtime).FindErrorAsync(hasPodNetwork: false, default) ?? ""),
            Is.EqualTo(Chosen));
    }

    [Test]
    public Task Program_AsTheFirstProcess_ReapsOrphans_AndEndsOnASignal([Values("TERM", "INT")] string signal) =>
        AssertReapsAndEndsAsync(RuntimeInformation.OSArchitecture, signal);

    [Test]
    [Category("Arm64")]
    public Task Program_OfArm64_DoesTheSame([Values("TERM", "INT")] string signal) =>
        AssertReapsAndEndsAsync(Architecture.Arm64, signal, Environment.GetEnvironmentVariable("KEELSON_QEMU_ARM64"));

    private static async Task AssertReapsAndEndsAsync(Architecture processor, string signal, string? emulator = null)
    {
        // The shell becomes the program, whose child waits until an orphan's zombie is gone.
        const string Script = """
            chmod +x "$0"
            (
                until [ /proc/1/exe -ef "${2:-$0}" ]; do sleep 0.01; done
                orphan=$(sleep 0.05 >/dev/null & echo $!)
                while [ -e /proc/$orphan ]; do sleep 0.01; done
                echo reaped
                kill -$1 1
            ) &
            exec ${2:+"$2"} "$0"
            """;
        string file = Path.GetTempFileName();
        await File.WriteAllBytesAsync(file, PauseProgram.Link(processor));
        ProcessResult result = await Subprocess.RunAsync(
            "unshare", "--pid", "--mount-proc", "--kill-child", "sh", "-c", Script, file, signal, emulator ?? "");
        File.Delete(file);
        Assert.That((result.ExitCode, result.Text.Trim()), Is.EqualTo((0, "reaped")));
    }
}
