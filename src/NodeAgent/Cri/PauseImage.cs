using System.Formats.Tar;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Keelson.Base;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Cri;

/// <summary>Gives a containerd that lacks Kubernetes' sandbox image one with <see cref="PauseProgram"/>.</summary>
internal sealed partial class PauseImage(IContainerRuntime runtime, string socket, TimeProvider time) : IDisposable
{
    private const UnixFileMode ForAll = UnixFileMode.UserRead | UnixFileMode.UserExecute | UnixFileMode.GroupRead
        | UnixFileMode.GroupExecute | UnixFileMode.OtherRead | UnixFileMode.OtherExecute;

    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>Is called with the name of a missing image first, and imports the user's archive of it.</summary>
    public Func<string, CancellationToken, Task> ImportArchive { get; set; } = static (_, _) => Task.CompletedTask;

    /// <summary>Any other name, and any digest, is somebody's choice of an image, for which none stands in.</summary>
    [GeneratedRegex(@"\A(registry\.k8s\.io|k8s\.gcr\.io)/pause:[0-9.]+\z")]
    private static partial Regex StandardName { get; }

    [GeneratedRegex("failed to get sandbox image \"(?<name>[^\"]+)\"")]
    private static partial Regex FailedPull { get; }

    /// <summary>The sandbox image that an error of containerd misses; empty for other errors.</summary>
    public static string NameIn(string error) => FailedPull.Match(error).Groups["name"].Value;

    /// <summary>Leaves alone any image that has the name.</summary>
    /// <returns>Why the image could not be imported; null if it was, or if there is nothing to do.</returns>
    public async Task<string?> SupplyAsync(string name, CancellationToken cancellation)
    {
        if (name.Length == 0 || await runtime.ImageStatusAsync(name, cancellation) is not null
            || (await runtime.VersionAsync(cancellation)).Name != "containerd")
        {
            return null;
        }

        await _turn.WaitAsync(cancellation);
        try
        {
            await ImportArchive(name, cancellation);
            if (StandardName.IsMatch(name) && PauseProgram.RunsOn(RuntimeInformation.OSArchitecture))
            {
                await ImportAsync(name, cancellation);
                await WaitUntilNoticedAsync(name, cancellation);
            }

            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception.Message;
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>In the format of <c>docker save</c>, and with the same bytes each time.</summary>
    private static byte[] CreateArchive(string name, Architecture processor)
    {
        byte[] layer = Pack(("pause", PauseProgram.Link(processor)));
        string config = $$"""
            {"architecture":"{{(processor == Architecture.X64 ? "amd64" : "arm64")}}","os":"linux",
            "config":{"User":"65535:65535","Entrypoint":["/pause"],
            "Labels":{"org.opencontainers.image.title":"Keelson's sandbox"} },
            "rootfs":{"type":"layers","diff_ids":["sha256:{{Convert.ToHexStringLower(SHA256.HashData(layer))}}"]} }
            """;
        string manifest = $$"""[{"Config":"config.json","RepoTags":["{{name}}"],"Layers":["layer.tar"]}]""";
        return Pack(
            ("layer.tar", layer),
            ("config.json", Encoding.UTF8.GetBytes(config)),
            ("manifest.json", Encoding.UTF8.GetBytes(manifest)));
    }

    private static byte[] Pack(params (string Name, byte[] Content)[] files)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(archive, leaveOpen: true))
        {
            foreach ((string name, byte[] content) in files)
            {
                tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name)
                {
                    DataStream = new MemoryStream(content),
                    Mode = ForAll,
                    ModificationTime = DateTimeOffset.UnixEpoch,
                });
            }
        }

        return archive.ToArray();
    }

    private async Task ImportAsync(string name, CancellationToken cancellation)
    {
        // CRI learns of images by events, so it may not know one that was imported just now.
        if ((await RunAsync(["list", "--quiet"], cancellation)).Split('\n').Contains(name))
        {
            return;
        }

        string file = Path.GetTempFileName();
        try
        {
            await File.WriteAllBytesAsync(file, CreateArchive(name, RuntimeInformation.OSArchitecture), cancellation);
            // The first sandbox unpacks it, with CRI's snapshotter, which ctr does not know.
            await RunAsync(["import", "--no-unpack", file], cancellation);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private async Task WaitUntilNoticedAsync(string name, CancellationToken cancellation)
    {
        long began = time.GetTimestamp();
        while (await runtime.ImageStatusAsync(name, cancellation) is null && time.GetElapsedTime(began) < NoticeTimeout)
        {
            await Task.Delay(RetryDelays.UntilReady, time, cancellation);
        }
    }

    private Task<string> RunAsync(string[] arguments, CancellationToken cancellation) => new Tool("ctr", time)
        .RunAsync(["--address", socket, "--namespace", "k8s.io", "images", .. arguments], cancellation);
}
