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
