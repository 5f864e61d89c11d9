using System.Diagnostics;
using Keelson.Cluster;
using Keelson.Embedding.Tests.Cluster;
using Keelson.Embedding.Tests.Systems;
using Keelson.Processes;
using Keelson.Store;
using Keelson.Wire;

namespace Keelson.Embedding.Tests.Tool;

/// <summary>Goal: the tool reads directories, backups and running programs on every system, and harms none.</summary>
[Category("Long")]
internal sealed class KeysTests : KeysFixture
{
    [Test]
    public async Task ClosedDirectory_IsRead_AndNotChanged()
    {
        await using (var store = KeyValueStore.Open(PathOf("s")))
        {
            await store.PutAsync("@a", "compacted");
            await store.PutAsync("@a", "old");
            await store.CompactAsync(3);
            await store.PutAsync("@a", "Tromsø\\\n\e[2J");
            await store.PutAsync("b", "2");
            await store.DeleteAsync("b");
        }

        string[] before = Describe(PathOf("s"));
        Assert.That(await RunAsync("get", "s", "@a"), Is.EqualTo("Tromsø\\\n\\x1b[2J\n"));
        Assert.That(await RunAsync("get", "s", @"\x40a", "--format", "raw"), Is.EqualTo("Tromsø\\\n\e[2J"));
        Assert.That(await FailAsync(3, "get", "s", "b"), Does.Contain("no key \"b\" at revision 6"));
        Assert.That(await RunAsync("list", "Directory=s;MemoryBytes=64MiB", "--rev", "3"), Is.EqualTo("@a\told\n"));
        Assert.That(
            await RunAsync("watch", "s", "--prefix", "b", "--from", "3"), Is.EqualTo("5\tput\tb\t2\n6\tdelete\tb\n"));
        Assert.That(await FailAsync(4, "watch", "s", "--from", "2"), Does.Contain("history begins at revision 3"));
        Assert.That(Describe(PathOf("s")), Is.EqualTo(before));
    }

    [Test]
    public async Task Directory_AfterACrash_ShowsItsLog_AndIsNotChanged()
    {
        string[] visit = ["dotnet", typeof(VisitingProgram).Assembly.Location, "linux", "0", "kill"];
        Assert.That((await Subprocess.RunAsync(PrepareAs(visit))).Output, Does.StartWith("written"));
        string directory = Directory.GetDirectories(Root, "a store*").Single();

        string[] before = Describe(directory);
        string keys = await RunAsync("list", directory, "--prefix", "key/", "--keys-only");
        Assert.That(keys.Split('\n', StringSplitOptions.RemoveEmptyEntries), Has.Length.EqualTo(200));
        Assert.That(Describe(directory), Is.EqualTo(before));
    }

    [Test]
    public async Task Backups_ShowTheirMoment_AndLeaveNothing()
    {
        await File.WriteAllTextAsync(PathOf("key"), "a text that is long enough to be the key of a backup");
        var backup = new ContinuousBackupOptions(PathOf("backup")) { KeyFile = PathOf("key") };
        Directory.CreateDirectory(backup.Directory);
        await using (var store = KeyValueStore.Open(PathOf("s"), new StoreOptions { ContinuousBackup = backup }))
        {
            await Patience.UntilAsync(() => KeyValueStore.ListBackupSpans(PathOf("backup")).Count > 0);
            await store.PutAsync("k", "first");
            await store.PutAsync("k", "second");
            await SaveAsync(store, "snapshot.db");
            await store.PutAsync("k", "third");
        }

        string[] before = Describe(PathOf("backup"));
        Assert.That(await RunAsync("get", "snapshot.db", "k"), Is.EqualTo("second\n"));
        Assert.That(await RunAsync("get", "backup", "k", "--at=2", "--backup-key-file=key"), Is.EqualTo("first\n"));
        Assert.That(await FailAsync(1, "get", "backup", "k"), Does.Contain("encrypted"));
        Assert.That(await FailAsync(2, "list", "s", "--backup-key-file=key"), Does.Contain("a continuous backup"));
        Assert.That(Describe(PathOf("backup")), Is.EqualTo(before));
        Assert.That(Directory.GetFileSystemEntries(Temporary), Is.Empty);
    }

    [Test]
    public async Task Export_OfARunningProgram_ImportedIntoAnother_HasAllBytesAndLeases()
    {
        byte[] all = [.. Enumerable.Range(0, 256).Select(static each => (byte)each)];
        string deep = PathOf(Path.Combine(new string('a', 60), new string('b', 60)));
        await using var source = KeyValueStore.Open(deep, Readable);
        await FillAsync(source);
        await source.PutAsync(all, all);
        await source.PutAsync("large", new byte[3 << 20]);
        LeaseGrant lease = await source.GrantLeaseAsync(TimeSpan.FromHours(1));
        await source.PutAsync("leased", "", new PutOptions { Lease = lease.Id });
        await using var target = KeyValueStore.Open(PathOf("s"), Writable with { TransactionOperationsMax = 60 });
        await target.PutAsync("leased", "is replaced");

        await source.PutAsync("keelson/index/a/\0b/s", "is left out");
        await RunAsync("export", deep, "all.jsonl");
        await RunAsync("import", "s", "all.jsonl");
        await source.DeleteAsync(KeyRange.Prefix("keelson/index/"));

        Assert.That(Contents(target), Has.Count.EqualTo(3003).And.EqualTo(Contents(source)));
        Assert.That(target.GetLeaseTimeToLive(lease.Id)?.TotalMinutes, Is.InRange(30, 60));
        Assert.That(await FailAsync(1, "import", deep, "all.jsonl"), Does.Contain("expected LocalAccess=ReadWrite"));
        Assert.That(await FailAsync(1, "export", "s", "all.jsonl"), Does.Contain("expected a new file"));
    }

    [Test]
    public async Task Import_WithABadLine_NamesIt_AndCanBeRepeated()
    {
        string good = string.Concat(Enumerable.Range(0, 150).Select(static number => $"k{number}\tv\t7\t600\r\n"));
        await File.WriteAllTextAsync(PathOf("bad.txt"), $"{good}no tab\r\n");
        Assert.That(await FailAsync(1, "import", "s", "bad.txt", "--format=text"), Does.Contain("bad.txt, line 151"));
        Assert.That(PathOf("s"), Does.Not.Exist);

        ProcessResult cut = await Subprocess.RunAsync(Prepare("import", "s", "-", "--format=text"), $"{good}k");
        Assert.That(cut.Errors, Does.Contain("line 151").And.Contain("imported the first 100 keys"));
        ProcessResult again =
            await Subprocess.RunAsync(Prepare("import", "s", "-", "--format=text"), $"{good}ended\tv\t8\t0");
        Assert.That(again.Errors, Does.Contain("imported 150 keys, and left out 1"));

        string exported = await RunAsync("export", "s", "--format=text");
        Assert.That(exported, Does.Match(@"\A(k\d+\tv\t7\t[1-6]\d\d\n){150}\z"));
    }

    [Test]
    public async Task Directory_InUseWithoutTheOption_IsRefused()
    {
        await using var store = KeyValueStore.Open(PathOf("s"));
        Assert.That(await FailAsync(1, "list", "s"), Does.Contain("in use").And.Contain("LocalAccess"));

        // A store that was never written has hardly any files.
        await store.DisposeAsync();
        Assert.That(await RunAsync("list", "s"), Is.Empty);
    }

    [Test]
    public async Task Program_ThatWasKilled_IsReadAsClosed_AndListensAgain()
    {
        string line = $"Directory={PathOf("s")};LocalAccess=Read";
        using (var killed = new ChildProcess(PrepareAs(["dotnet", typeof(KeysFixture).Assembly.Location, line])))
        {
            await killed.WaitForLineAsync("written");
        }

        Assert.That(Directory.GetFiles(PathOf("s/local-access")), Has.Length.EqualTo(1));
        Assert.That(await RunAsync("get", "s", "held"), Is.EqualTo("yes\n"));
        await using KeelsonConnection again = await KeelsonConnection.OpenAsync(line);
        Assert.That(await RunAsync("get", "s", "held"), Is.EqualTo("yes\n"));
    }

    [Test]
    public async Task Watch_OfARunningProgram_Resumes_AndSaysWhereToGoOn()
    {
        await using var store = KeyValueStore.Open(PathOf("s"), Readable);
        await store.PutAsync("k", "missed");
        using var watch = new ChildProcess(Prepare("watch", "s", "--from", "2", "--format", "jsonl"));
        await watch.WaitForLineAsync("missed");
        await store.DeleteAsync("k");
        await watch.WaitForLineAsync("""{"event":"delete","key":"k","modRevision":3}""");
        await store.CompactAsync(3);
        Assert.That(await FailAsync(4, "watch", "s", "--from", "2"), Does.Contain("history begins at revision 3"));

        await store.DisposeAsync();
        ProcessResult ended = await watch.WaitForEndAsync();
        Assert.That(ended.ExitCode, Is.EqualTo(1));
        Assert.That(ended.Errors, Does.Contain("continue with --from 4"));
        Assert.That(PathOf("s/local-access"), Does.Not.Exist);
    }

    [Test]
    public async Task Watch_WhosePipeIsClosed_EndsQuietly()
    {
        await using var store = KeyValueStore.Open(PathOf("s"), Readable);
        await FillAsync(store);
        using Process watch = Process.Start(Prepare("watch", "s", "--from", "1"))!;
        Assert.That(await watch.StandardOutput.ReadLineAsync(), Does.Contain("\tput\tmany/"));
        watch.StandardOutput.Close();

        await watch.WaitForExitAsync().WaitAsync(Patience.Limit);
        Assert.That(await watch.StandardError.ReadToEndAsync(), Does.Match(@"\Awatching .*\n\z"));
        Assert.That(watch.ExitCode, Is.Zero);
    }

    [Test]
    [RetryOnTakenPort]
    public async Task Replica_TakesAnImport_AndIsReadWithoutAMajorityAndWhenClosed()
    {
        await using var replicas = new TestReplicas { Options = Writable };
        await replicas.StartAsync(2);
        await File.WriteAllTextAsync(PathOf("in.jsonl"), """{"key":"k","value":"v"}""");
        string directory = replicas.DirectoryOf(0);
        await RunAsync("import", directory, "in.jsonl");
        Assert.That($"{(await replicas[1].Store.GetAsync("k"))?.Value}", Is.EqualTo("v"));

        await replicas.StopAsync(1);
        Assert.That(await RunAsync("get", directory, "k"), Is.EqualTo("v\n"));

        await replicas.StopAsync(0);
        string[] before = Describe(directory);
        Assert.That(await RunAsync("get", directory, "k"), Is.EqualTo("v\n"));
        Assert.That(await FailAsync(1, "import", directory, "in.jsonl"), Does.Contain("a cluster's member"));
        Assert.That(Describe(directory), Is.EqualTo(before));
    }

    private static List<string> Contents(KeyValueStore store) =>
    [
        .. store.Enumerate(KeyRange.All).Select(static each =>
            $"{Convert.ToBase64String(each.Key.Span)} {Convert.ToBase64String(each.Value.Span)} {each.Lease}"),
    ];
}
