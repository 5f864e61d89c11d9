using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Configs;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: an image that cannot be removed holds up neither the others nor the eviction that follows.</summary>
public sealed class ImageCleanupTests
{
    [Test]
    public async Task RemoveUnused_WhenOneIsRefused_FreesTheOthers()
    {
        RuntimeImage[] images = [new("refused") { Size = 1 }, new("other") { Size = 20 }];
        IContainerRuntime runtime = ScriptedRuntime.Of((call, arguments) => call switch
        {
            nameof(runtime.ListImagesAsync) => Task.FromResult<IReadOnlyList<RuntimeImage>>(images),
            nameof(runtime.ListContainersAsync) => Task.FromResult<IReadOnlyList<RuntimeContainer>>([]),
            nameof(runtime.RemoveImageAsync) when arguments[0] is "other" => Task.CompletedTask,
            _ => Task.FromException(new RuntimeException("refused")),
        });
        await using RecordingNode node = await RecordingNode.StartAsync();
        var settings = new NodeSettings { ImageAgeLeast = TimeSpan.Zero };
        var cleanup = new ImageCleanup(node.NewAgent() with { Runtime = runtime, Settings = settings });
        Assert.That(await cleanup.RemoveUnusedAsync(long.MaxValue, default), Is.EqualTo(20));
    }
}
