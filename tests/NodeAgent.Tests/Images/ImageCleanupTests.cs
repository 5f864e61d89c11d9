using Keelson.NodeAgent.Images;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Tests.Configs;

namespace Keelson.NodeAgent.Tests.Images;

/// <summary>Goal: only images that can be pulled again go, and one that cannot be removed holds up nothing.</summary>
public sealed class ImageCleanupTests
{
    [Test]
    public async Task RemoveUnused_WhenOneIsRefused_FreesTheOthers()
    {
        RuntimeImage[] images =
        [
            new("refused") { Size = 1, Names = ["refused@sha256:1"] },
            new("other") { Size = 20, Names = ["other@sha256:2"] },
        ];
        IContainerRuntime runtime = ScriptedRuntime.Of((call, arguments) => call switch
        {
            nameof(runtime.ListImagesAsync) => Task.FromResult<IReadOnlyList<RuntimeImage>>(images),
            nameof(runtime.ListContainersAsync) => Task.FromResult<IReadOnlyList<RuntimeContainer>>([]),
            nameof(runtime.RemoveImageAsync) when arguments[0] is "other" => Task.CompletedTask,
            _ => Task.FromException(new RuntimeException("refused")),
        });
        await using RecordingNode node = await RecordingNode.StartAsync();
        var settings = new NodeSettings { ImageAgeLeast = TimeSpan.Zero };
        var cleanup = new ImageCleanup(node.NewAgent() with { Runtime = runtime, Settings = settings }, () => []);
        Assert.That(await cleanup.RemoveUnusedAsync(long.MaxValue, default), Is.EqualTo(20));
    }

    [Test]
    public async Task RemoveUnused_SparesVolumes_Archives_AndWhatNoRegistryHas()
    {
        RuntimeImage[] images =
        [
            new("pulled") { Names = ["pulled@sha256:1", "pulled:1"] },
            new("volume") { Names = ["volume@sha256:2"] },
            new("archive") { Names = ["archive@sha256:3"] },
            new("built") { Names = ["built:1"] },
            new("nameless"),
            new("retagged") { Names = ["base@sha256:4", "base:1", "mine:1"] },
            new("by hand") { Names = ["docker.io/library/import-2026-01-01@sha256:5"] },
        ];
        List<object?> removed = [];
        IContainerRuntime runtime = ScriptedRuntime.Of((call, arguments) =>
        {
            removed.AddRange(call == nameof(runtime.RemoveImageAsync) ? [arguments[0]] : []);
            return call switch
            {
                nameof(runtime.ListImagesAsync) => Task.FromResult<IReadOnlyList<RuntimeImage>>(images),
                nameof(runtime.ListContainersAsync) => Task.FromResult<IReadOnlyList<RuntimeContainer>>([]),
                _ => Task.FromResult(Array.Find(images, image => image.Id.Equals(arguments[0]))),
            };
        });
        await using RecordingNode node = await RecordingNode.StartAsync();
        var settings = new NodeSettings { ImageAgeLeast = TimeSpan.Zero, KeptImages = ["archive"] };
        Pod pod = TestPods.Of("'containers':[],'volumes':[{'name':'v','image':{'reference':'volume'}},{'name':'w'}]");

        await new ImageCleanup(node.NewAgent() with { Runtime = runtime, Settings = settings }, () => [pod])
            .RemoveUnusedAsync(long.MaxValue, default);

        Assert.That(removed, Is.EqualTo(["pulled"]));
    }
}
