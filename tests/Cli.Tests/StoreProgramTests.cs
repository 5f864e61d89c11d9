using System.Diagnostics;
using System.Runtime.InteropServices;
using Keelson.Processes;
using Keelson.Tools.Stores;

namespace Keelson.Cli.Tests;

/// <summary>Goal: <c>keelson-store</c> is <c>keelson store</c>, in less memory.</summary>
[Category("Long")]
internal sealed class StoreProgramTests
{
    private const string Ready = "ready to serve client requests";

    /// <summary>Every build has it beside <c>keelson</c>, with a launcher if that is for the .NET runtime.</summary>
    private static readonly string Small =
        Path.Combine(Path.GetDirectoryName(KeelsonProcess.Program[^1])!, "keelson-store");

    private string _folder = null!;

    private string[] Serving =>
    [
        "--data-dir", Path.Combine(_folder, "data"), "--listen-client-urls", "http://127.0.0.1:0",
        "--advertise-client-urls", "http://127.0.0.1:2379", "--listen-peer-urls", "http://127.0.0.1:0",
    ];

    [SetUp]
    public void SetUp() => _folder = Directory.CreateTempSubdirectory("keelson-small-").FullName;

    [TearDown]
    public void TearDown() => Directory.Delete(_folder, recursive: true);

    [TestCase(0, "snapshot", "restore", "--help")]
    [TestCase(2, "up")]
    [TestCase(1, "snapshot", "-w", "json", "status", "/dev/null/none")]
    public async Task Line_HasTheSameOutputAndExitCode(int exitCode, params string[] words)
    {
        using ChildProcess whole = Start([.. KeelsonProcess.Program, "store", .. words]);
        using ChildProcess small = Start([Small, .. words]);
        ProcessResult result = await small.WaitForEndAsync();
        Assert.That(result, Is.EqualTo(await whole.WaitForEndAsync()));
        Assert.That(result.ExitCode, Is.EqualTo(exitCode));
    }

    [Test]
    public async Task UnderEtcdsName_HasItsProxies()
    {
        using ChildProcess etcd = Start([Link("etcd", Small), "grpc-proxy", "start", "--help"]);
        Assert.That((await etcd.WaitForEndAsync()).RequireSuccess(), Does.Contain("--namespace"));
    }

    // The image starts `keelson etcd`, and etcd ends by the signal that has stopped it.
    [TestCase("store", 0)]
    [TestCase("etcd", 143)]
    public async Task Handover_RunsTheSmallProgram_InTheSameProcess(string word, int exitCode)
    {
        using ChildProcess store = Start([.. KeelsonProcess.Program, word, .. Serving], handover: Small);
        await store.WaitForLineAsync(Ready);
        Assert.That(new FileInfo($"/proc/{store.Id}/exe").LinkTarget, Does.EndWith("/keelson-store"));
        store.Terminate();
        Assert.That((await store.WaitForEndAsync()).ExitCode, Is.EqualTo(exitCode));
    }

    [Test]
    public async Task Handover_ToAnotherRelease_IsRefused_AndTheStoreServes()
    {
        string old = Path.Combine(_folder, "keelson-store");
        await Subprocess.RunAsync("sh", "-c", "printf '#!/bin/sh\\necho 0.0.1\\n' >\"$0\" && chmod +x \"$0\"", old);
        using ChildProcess store = Start([.. KeelsonProcess.Program, "store", .. Serving], handover: old);
        await store.WaitForLineAsync(Ready);
        Assert.That(store.Errors, Does.Contain($"{old}, which is not used").And.Contain("its --version differs"));
    }

    // One call from the store's commands into those of Kubernetes can add tens of megabytes to both figures.
    [Test]
    [Category("Native")]
    public async Task NativeProgram_IsSmall_OnDiskAndInMemory()
    {
        Assume.That($"{Small}.dll", Does.Not.Exist, "needs the native program");
        using ChildProcess store = Start([Small, .. Serving]);
        await store.WaitForLineAsync(Ready);
        string line = (await File.ReadAllLinesAsync($"/proc/{store.Id}/status"))
            .Single(static each => each.StartsWith("RssAnon:", StringComparison.Ordinal));
        Assert.That(long.Parse(line["RssAnon:".Length..^"kB".Length], provider: null), Is.LessThan(20 << 10));
        Assert.That(new FileInfo(Small).Length, Is.LessThan(40 << 20));
    }

    private static ChildProcess Start(string[] words, string handover = "") =>
        new(new ProcessStartInfo(words[0], words[1..])
        {
            Environment =
            {
                ["DOTNET_ROOT"] = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory()),
                [StoreHandover.Variable] = handover,
            },
        });

    private string Link(string name, string target) =>
        File.CreateSymbolicLink(Path.Combine(_folder, name), target).FullName;
}
