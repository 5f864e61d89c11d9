using System.Diagnostics;
using System.Runtime.Versioning;
using Keelson.Cluster;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Remote;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Tool;

/// <summary>Goal: what only Linux can test of the tool, because it takes servers, signals or a second user.</summary>
[Category("System")]
[SupportedOSPlatform("linux")]
internal sealed class KeysOnLinuxTests : KeysFixture
{
    [Test]
    [RetryOnTakenPort]
    public async Task Server_WithTlsAndUsers_TakesAllCommands([Values("keelson", "etcd")] string program)
    {
        using var servers = new TestServers(program, 1, "https");
        using var files = new MemberFiles($"{servers.Root}/pki");
        ClusterCertificates own = files.Issue("server");
        string address = servers.Options.Endpoints[0].OriginalString;
        await servers.StartAsync($"--cert-file={own.Certificate}", $"--key-file={own.Key}", "--bcrypt-cost=4");
        string[] setUp =
        [
            "user add root:top", "user add app:se;cret", "role add app", "user grant-role app app",
            "role grant-permission app --prefix readwrite app/", "auth enable",
        ];
        await servers.RunEtcdctlAsync([.. setUp.Select(line => $"--cacert={own.Authority} {line}")]);
        string named = $"Endpoints={address};Authority={own.Authority};User=app";
        string whole = $"{named};Password='se;cret'";

        ProcessStartInfo start = Prepare("watch", named, "--prefix=app/");
        start.Environment["KEELSON_PASSWORD"] = "se;cret";
        using var watch = new ChildProcess(start);
        await watch.WaitForLineAsync("watching from revision 2");
        await File.WriteAllTextAsync(
            PathOf("in.jsonl"), """{"key":"app/k","valueBase64":"/w==","lease":7,"ttl":600}""");
        await RunAsync("import", whole, "in.jsonl");
        await watch.WaitForLineAsync("2\tput\tapp/k\t\\xff");
        watch.Terminate();
        Assert.That((await watch.WaitForEndAsync()).ExitCode, Is.Zero);
        Assert.That(watch.Errors, Does.EndWith("continue with --from 3\n"));

        Assert.That(
            await RunAsync("export", whole, "--prefix=app/"),
            Does.Match("""^\{"key":"app/k","valueBase64":"/w==",.*,"lease":"7","ttl":[1-6]\d\d\}\n$"""));
        Assert.That(await FailAsync(1, "list", whole), Does.Contain("access denied").And.Not.Contain("cret"));
    }

    [Test]
    public async Task Backup_WhoseReadingIsInterrupted_LeavesNothing()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await FillAsync(store);
        await SaveAsync(store, "snapshot.db");
        // A process that was started in the background would inherit that SIGINT is ignored.
        string[] command = ["env", "--default-signal=INT", .. CommandOf(Program)];
        using Process export = Process.Start(PrepareAs(command, "export", "snapshot.db"))!;
        await export.StandardOutput.ReadLineAsync();
        Assert.That(Directory.GetFileSystemEntries(Temporary), Is.Not.Empty);

        // Nothing more is read, so the signal finds it blocked in a write.
        (await Subprocess.RunAsync("sh", "-c", $"kill -INT {export.Id}")).RequireSuccess();
        await export.WaitForExitAsync().WaitAsync(Patience.Limit);
        Assert.That(export.ExitCode, Is.EqualTo(1));
        Assert.That(Directory.GetFileSystemEntries(Temporary), Is.Empty);
    }

    [Test]
    public async Task Program_OfAnotherUser_IsRefused_EvenInAnOpenDirectory()
    {
        if (!Environment.IsPrivilegedProcess)
        {
            Assert.Ignore("needs root");
        }

        await using var store = KeyValueStore.Open(PathOf("s"), Writable);
        await store.PutAsync("k", "secret");
        // The other user may be unable to enter the checkout.
        (await Subprocess.RunAsync("cp", "-r", Path.GetDirectoryName(Program)!, PathOf("tool"))).RequireSuccess();
        (await Subprocess.RunAsync("chmod", "a+rx", Root, PathOf("s"))).RequireSuccess();
        (await Subprocess.RunAsync("chmod", "-R", "a+rX", PathOf("tool"))).RequireSuccess();
        string[] asOther =
        [
            "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups",
            .. CommandOf(PathOf($"tool/{Path.GetFileName(Program)}")),
        ];

        async Task RequireRefusalAsync()
        {
            ProcessResult refused = await Subprocess.RunAsync(PrepareAs(asOther, "get", "s", "k"));
            Assert.That((refused.ExitCode, refused.Output), Is.EqualTo((1, "")), refused.Errors);
            Assert.That(refused.Errors, Does.Contain("expected the user of the program"));
        }

        await RequireRefusalAsync();
        (await Subprocess.RunAsync("chmod", "a+rx", PathOf("s/local-access"))).RequireSuccess();
        await RequireRefusalAsync();
        Assert.That(await RunAsync("get", "s", "k"), Is.EqualTo("secret\n"));
    }
}
