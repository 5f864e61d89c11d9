using Keelson.NodeAgent.Logs;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Configs;

namespace Keelson.NodeAgent.Tests.Logs;

/// <summary>Goal: no failure leaves a running container with a log that is neither read nor rotated.</summary>
public sealed class ContainerLogRotationTests
{
    private const string Full = "0123456789";

    private RecordingNode _node = null!;
    private string _folder = "";

    [OneTimeSetUp]
    public async Task StartAsync() => _node = await RecordingNode.StartAsync();

    [OneTimeTearDown]
    public ValueTask StopAsync() => _node.DisposeAsync();

    [SetUp]
    public void CreateFolder() => _folder = Directory.CreateTempSubdirectory("keelson-rotation-").FullName;

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    [Test]
    public async Task Log_ThatIsNotReopened_KeepsItsName_AndOthersAreRotated()
    {
        await File.WriteAllTextAsync(PathOf("refused"), Full);
        await File.WriteAllTextAsync(PathOf("other"), Full);
        await RotateAsync("refused", "other");
        Assert.That(await File.ReadAllTextAsync(PathOf("refused")), Is.EqualTo(Full));
        Assert.That(await File.ReadAllTextAsync(PathOf("other")), Is.Empty);
        Assert.That(Directory.GetFiles(_folder), Has.Length.EqualTo(3));
    }

    [Test]
    public async Task Log_ThatIsMissing_IsReopened()
    {
        await RotateAsync("lost");
        Assert.That(PathOf("lost"), Does.Exist);
    }

    [Test]
    public async Task Rotation_AfterTheClockWasSetBack_DropsTheOldest_AndNoStrangersFile()
    {
        string[] strangers = [$"{PathOf("app")}.0-copy", $"{PathOf("app")}.saved"];
        foreach (string path in strangers.Append($"{PathOf("app")}.29990101-000000000"))
        {
            await File.WriteAllTextAsync(path, "");
        }

        for (int round = 1; round <= 5; round++)
        {
            await File.WriteAllTextAsync(PathOf("app"), Full + round);
            await RotateAsync("app");
        }

        IEnumerable<char> kept =
            new RotatedLogs(PathOf("app")).List().Select(static path => File.ReadAllText(path)[^1]);
        Assert.That(string.Concat(kept), Is.EqualTo("2345"));
        new LogFiles(new NodeSettings { LogDirectory = _folder }).Remove(new Pod(), Running("app"));
        Assert.That(Directory.GetFiles(_folder), Is.EquivalentTo(strangers));
    }

    [Test]
    public void Logs_OfAnotherPod_Stay_WithTheirLinks()
    {
        foreach (string uid in (string[])["own", "not-own"])
        {
            Directory.CreateDirectory($"{_folder}/default_app_{uid}");
            File.CreateSymbolicLink($"{_folder}/{uid}.log", $"{_folder}/default_app_{uid}/0.log");
        }

        new LogFiles(new NodeSettings { LogDirectory = _folder, LogLinkDirectory = _folder }).Remove("own");

        Assert.That(Directory.GetFileSystemEntries(_folder), Has.Length.EqualTo(2).And.All.Contains("not-own"));
    }

    private string PathOf(string id) => Path.Combine(_folder, id + ".log");

    private Task RotateAsync(params string[] ids)
    {
        IContainerRuntime runtime = ScriptedRuntime.Of((call, arguments) => call switch
        {
            nameof(runtime.ListContainersAsync) =>
                Task.FromResult<IReadOnlyList<RuntimeContainer>>([.. ids.Select(Running)]),
            nameof(runtime.ContainerStatusAsync) => Task.FromResult((RuntimeContainer?)arguments[0]),
            nameof(runtime.ReopenContainerLogAsync) when arguments[0] is not "refused" =>
                File.AppendAllTextAsync(PathOf((string)arguments[0]!), ""),
            _ => Task.FromException(new RuntimeException("refused")),
        });
        var settings = new NodeSettings { LogBytesMax = Full.Length };
        var agent = _node.NewAgent() with { Runtime = runtime, Settings = settings };
        return new ContainerLogRotation(agent, static _ => new Pod()).RotateAsync(default);
    }

    private RuntimeContainer Running(string id) => new()
    {
        Id = id,
        SandboxId = "sandbox",
        PodUid = "uid",
        Name = id,
        State = ContainerRunState.Running,
        LogPath = PathOf(id),
    };
}
