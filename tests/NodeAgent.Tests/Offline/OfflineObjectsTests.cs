using Keelson.Client;
using Keelson.NodeAgent.Offline;
using Microsoft.Extensions.Logging.Abstractions;

namespace Keelson.NodeAgent.Tests.Offline;

/// <summary>Goal: an autonomous node stores no more than it needs, no more often than it must.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class OfflineObjectsTests
{
    private const string Name = "pier";
    private const string Own = $"Pod?spec.nodeName={Name}";

    /// <summary>A file of version 1, which every later release must read.</summary>
    private const string FirstFormat = """
        {"version":1,"node":"pier","lists":{"Pod?spec.nodeName=pier":[{"kind":"Pod","apiVersion":"v1",
        "metadata":{"name":"db","namespace":"default"}}]},"reads":{"ConfigMap/default/absent":null,
        "Secret/default/code":{"kind":"Secret","apiVersion":"v1","metadata":{"name":"code"}}}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("keelson-stored-").FullName;

    private string FilePath => Path.Combine(_folder, "objects.json");

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    [Test]
    public void FirstFormat_IsRead()
    {
        File.WriteAllText(FilePath, FirstFormat);
        OfflineObjects stored = Open(TimeProvider.System);
        Assert.That(stored.FindList(Own)!.Single(), Is.InstanceOf<Pod>());
        Assert.That(stored.FindRead("Secret/default/code").Found, Is.InstanceOf<Secret>());
        Assert.That(stored.FindRead("ConfigMap/default/absent") is (true, null));
    }

    [TestCase("\"version\":1", "\"version\":2")]
    [TestCase("\"node\":\"pier\"", "\"node\":\"other\"")]
    [TestCase("\"kind\":\"Secret\"", "\"kind\":\"Boat\"")]
    [TestCase("\"name\":\"db\"", "\"name\":7")]
    [TestCase("}}}}", "")]
    public void File_ThatCannotBeUsed_IsIgnoredWhole(string text, string replacement)
    {
        File.WriteAllText(FilePath, FirstFormat.Replace(text, replacement));
        Assert.That(Open(TimeProvider.System).HasPods, Is.False);
    }

    [Test]
    public void File_IsWrittenOnlyOnChange_AndLateForOtherNodes() => Run(async (stored, pass) =>
    {
        Pod own = TestPods.Of("'containers':[{'name':'a','image':'x'}]");
        stored.SetList(Own, [own], []);
        stored.SetList("Pod?", [own], []);
        await pass(3);
        File.Delete(FilePath);

        Pod same = own.Clone();
        same.Metadata.ResourceVersion = "9";
        stored.Apply(Own, new(WatchEventType.Modified, same));
        await pass(700);
        Assert.That(FilePath, Does.Not.Exist);

        Pod foreign = TestPods.Of("far", "'containers':[{'name':'a','env':[{'name':'PIN','value':'4711'}]}]");
        foreign.Spec.NodeName = "other";
        stored.Apply("Pod?", new(WatchEventType.Added, foreign));
        await pass(10);
        Assert.That(FilePath, Does.Not.Exist);
        await pass(300);
        Assert.That(File.ReadAllText(FilePath), Does.Contain("uid-far").And.Not.Contain("4711"));
    });

    [Test]
    public void File_ThatCannotBeReplaced_IsDeletedBeforeAPodIsReleased() => Run(async (stored, pass) =>
    {
        stored.SetList(Own, [TestPods.Of("'containers':[{'name':'a','image':'x'}]")], []);
        await pass(3);
        Directory.CreateDirectory(FilePath + Rpc.Certificates.PrivateFiles.UnfinishedSuffix);
        stored.SetList(Own, [], []);
        await pass(3);
        Assert.That(FilePath, Does.Exist);

        stored.SaveBeforeRelease();

        Assert.That(FilePath, Does.Not.Exist);
    });

    [Test]
    public void ErasedFile_IsNotWrittenAgain()
    {
        Run(async (stored, pass) =>
        {
            stored.SetList(Own, [TestPods.Of("'containers':[{'name':'a','image':'x'}]")], []);
            await pass(3);
            stored.Erase();
            stored.SetList(Own, [], []);
            await pass(3);
        });
        Assert.That(Directory.GetFileSystemEntries(_folder), Is.Empty);
    }

    private OfflineObjects Open(TimeProvider time) =>
        new(FilePath, Name, new MasterContact(time), time, NullLogger.Instance);

    private void Run(Func<OfflineObjects, Func<int, Task>, Task> test) => VirtualThread.Run(async time =>
    {
        OfflineObjects stored = Open(time);
        using var stop = new CancellationTokenSource();
        var client = new ApiClient(new ContactConnection(stored.Contact, static () => null!) { FailsFast = true });
        Task running = stored.RunAsync(client, stop.Token);
        await test(stored, seconds => Task.Delay(TimeSpan.FromSeconds(seconds), time));
        stop.Cancel();
        Assert.That(await VirtualThread.CatchAsync(running), Is.InstanceOf<OperationCanceledException>());
    });
}
