using System.IO.Pipelines;
using System.Text;
using Keelson.Store;
using Keelson.Tools.Keys;
using Keelson.Tools.Keys.Lines;
using Keelson.Tools.Keys.Sources;

namespace Keelson.Cli.Tests.Keys;

/// <summary>Goal: the cases of <c>keelson keys</c> that need a write, an expiry or a clock at a chosen point.</summary>
internal sealed class KeyCommandTests
{
    [TestCase("./data", false)]
    [TestCase(@"C:\data", false)]
    [TestCase("./a=b", false)]
    [TestCase("s3://bucket/backup", false)]
    [TestCase("Replicas=3;Directory=data", false)]
    [TestCase("a.invalid:2379,b.invalid:2379", true)]
    [TestCase("unix:///run/store.sock", true)]
    [TestCase("User ID=a;endpoints=http://a.invalid", true)]
    public void Name_IsOfItsKind(string text, bool isOfServers) =>
        Assert.That(StoreName.Parse(text, password: null).IsOfServers, Is.EqualTo(isOfServers));

    [TestCase("")]
    [TestCase("~/data")]
    [TestCase("Endpoint=http://a.invalid;Password=secret")]
    public void Name_ThatIsAMistake_IsNotTakenForANewDirectory(string text) => Assert.That(
        () => StoreName.Parse(text, password: null),
        Throws.TypeOf<FormatException>().With.Message.Not.Contains("secret"));

    [Test]
    public async Task Export_DuringWrites_IsOfOneRevision()
    {
        await using var store = KeyValueStore.OpenInMemory();
        await store.ImportAsync(Enumerable.Range(1000, 2000)
            .Select(static number => new KeyValuePair<Bytes, Bytes>($"{number}", new string('v', 500))));
        var pipe = new Pipe();
        var printer = new KeyPrinter(
            new OpenedStore(store, static () => default), new LineOutput(pipe.Writer.AsStream()), KeyFormat.Text);
        Task<string> export = printer.ExportAsync(KeyRange.All, CancellationToken.None);
        using var lines = new StreamReader(pipe.Reader.AsStream());
        await lines.ReadLineAsync();

        // The pipe holds the export up until more is read.
        Assert.That(export.IsCompleted, Is.False);
        await store.DeleteAsync(KeyRange.All);
        Task<string> rest = lines.ReadToEndAsync();
        Assert.That(await export, Does.StartWith("exported 2000 keys"));
        await pipe.Writer.CompleteAsync();
        Assert.That((await rest).Count('\n'), Is.EqualTo(1999));
    }

    [Test]
    public async Task ExportFile_ThatIsInterrupted_LeavesNothing()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("keelson-cli-");
        await Assert.CatchAsync<OperationCanceledException>(() => ExportFile.WriteAsync<bool>(
            Path.Combine(folder.FullName, "all.jsonl"), static _ => throw new OperationCanceledException()));
        Assert.That(folder.GetFileSystemInfos(), Is.Empty);
        folder.Delete();
    }

    [Test]
    public async Task Import_WhoseLeaseEndsMeanwhile_GrantsItAgain()
    {
        await using var store = KeyValueStore.OpenInMemory();
        var pipe = new Pipe();
        Task import = ImportAsync(store, pipe.Reader.AsStream());
        // The repeated key ends the first transaction.
        await pipe.Writer.WriteAsync("k\tfirst\t7\t600\nk\tsecond\t7\t600\n"u8.ToArray());
        await TestWait.UntilAsync(() => store.Get("k") is not null, "the first line is written");
        await store.RevokeLeaseAsync(7);
        await pipe.Writer.CompleteAsync();

        await import;
        Assert.That($"{store.Get("k")?.Value} {store.Get("k")?.Lease}", Is.EqualTo("second 7"));
    }

    [Test]
    public async Task Import_OfAValueThatTheStoreRefuses_NamesItsLine()
    {
        await using var store = KeyValueStore.OpenInMemory(new StoreOptions { RequestBytesMax = 1000 });
        var file = new MemoryStream(Encoding.UTF8.GetBytes($"a\t1\n\nb\t{new string('v', 2000)}\nc\t3\n"));
        await Assert.ThatAsync(
            () => ImportAsync(store, file), Throws.Exception.With.Message.StartsWith("file, line 3: request is too"));
        Assert.That(store.Enumerate(KeyRange.All).Select(static each => $"{each.Key}"), Is.EqualTo(["a"]));
    }

    [Test]
    public void Progress_IsShownOnlyForLongWork()
    {
        (var time, var output) = (new VirtualTime(), new StringWriter());
        var progress = new KeyProgress("exported", 10, output, time);
        progress.Add(1);
        time.Pass(TimeSpan.FromSeconds(2));
        progress.Add(2);
        progress.Add(1);
        Assert.That($"{output}", Is.EqualTo("3 of 10 keys exported\n"));
    }

    private static Task ImportAsync(KeyValueStore store, Stream input) => new RecordImport(
        store,
        new RecordReader(input, "file", KeyFormat.Text),
        new KeyProgress("imported", total: null, TextWriter.Null, new VirtualTime())).RunAsync(CancellationToken.None);
}
