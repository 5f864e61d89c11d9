using Keelson.Hosting.Local;
using Keelson.NodeAgent.Cri;
using Keelson.NodeAgent.Images;
using Keelson.StoreServer.Logging;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// Gives the runtime a node's registry settings and image archives, before any pod needs them. What fails is recorded
/// for <c>keelson status</c>, and the node starts all the same.
/// </summary>
internal sealed class NodeImages(MachineNodeOptions node, CriRuntime runtime, HostContext context)
{
    /// <summary>Earlier releases wrote there if containerd did not report its folder.</summary>
    public const string DefaultHostsFolder = "/etc/containerd/certs.d";

    private static readonly HintFile Importing = new(Path.Combine("node", "importing"));

    private readonly List<string> _errors = [];

    private string Socket => ContainerRuntimes.PathOf(node.RuntimeEndpoint);

    /// <summary>The archive that the node in this data directory is importing; null if there is none.</summary>
    public static string? FindImport(string directory) => Importing.Read(directory).FirstOrDefault();

    /// <returns>The names of the imported images, which no registry may have.</returns>
    public async Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancellation)
    {
        await WriteHostsAsync(cancellation);
        IReadOnlyList<string> names = await ImportAsync(cancellation);
        runtime.Pause.ImportArchive = (name, stop) =>
            names.Contains(name) ? ImportAgainAsync(stop) : Task.CompletedTask;
        context.LoggerOf("Node").LogWarnings(_errors);
        if (_errors.Count > 0 || File.Exists(HintFile.ImageErrors.PathIn(node.DataDirectory)))
        {
            HintFile.ImageErrors.TryWrite(
                node.DataDirectory,
                _errors.Select(static error => error.ReplaceLineEndings(" ")),
                context.Warnings.WriteLine);
        }

        return names;
    }

    private async Task ImportAgainAsync(CancellationToken cancellation)
    {
        _errors.Clear();
        await ImportAsync(cancellation);
        context.LoggerOf("Node").LogWarnings(_errors);
    }

    private async Task<IReadOnlyList<string>> ImportAsync(CancellationToken cancellation)
    {
        if (node.ImageDirectory is { Length: > 0 } given && !Directory.Exists(given))
        {
            _errors.Add($"no images were imported: --images-dir {given} does not exist");
        }

        var archives = new ImageArchives(runtime, Socket, Path.Combine(node.NodeDirectory, "imported"), context.Time)
        {
            Importing = path =>
            {
                context.Output.WriteLine($"importing {path}");
                Directory.CreateDirectory(node.NodeDirectory);
                Importing.TryWrite(node.DataDirectory, [path], context.Warnings.WriteLine);
            },
            Failed = (path, reason) => _errors.Add($"{path} was not imported: {reason}"),
        };
        try
        {
            return await archives.ImportAsync(
                node.ImageDirectory ?? Path.Combine(node.DataDirectory, "images"), cancellation);
        }
        finally
        {
            if (FindImport(node.DataDirectory) is not null)
            {
                Importing.TryWrite(node.DataDirectory, [], context.Warnings.WriteLine);
            }
        }
    }

    private async Task WriteHostsAsync(CancellationToken cancellation)
    {
        var hosts = new RegistryHosts(node.Settings.Registries);
        PullSettings settings = await ReadSettingsAsync(cancellation);
        runtime.SandboxImage = settings.SandboxImage;
        try
        {
            if (settings.HostsFolder is { } folder)
            {
                bool isOutside = hosts.NeedsFiles && Socket != OwnContainerd.Socket;
                new HostsFolder(node.DataDirectory).MoveTo(isOutside ? folder : null, context.Warnings.WriteLine);
                hosts.Write(folder);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _errors.Add($"registry mirrors and CAs are not all in effect: {exception.Message}");
        }

        if (settings.Obstacle is { } obstacle && hosts.NeedsFiles)
        {
            _errors.Add($"registry mirrors and CAs are not in effect: {obstacle}");
        }
    }

    private async Task<PullSettings> ReadSettingsAsync(CancellationToken cancellation)
    {
        if (Socket == OwnContainerd.Socket)
        {
            var own = new OwnContainerd(Path.GetFullPath(node.DataDirectory));
            return new PullSettings { HostsFolder = own.HostsFolder, SandboxImage = OwnContainerd.PauseImage };
        }

        PullSettings settings = await runtime.ReadPullSettingsAsync(cancellation);
        if (node.HostsDirectory is not { Length: > 0 } given)
        {
            return settings;
        }

        // The flag stands in for what cannot be found out. It cannot change what containerd is known to do.
        string folder = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given));
        if (settings.IsUnknown)
        {
            return new PullSettings { HostsFolder = folder };
        }

        if (settings.HostsFolder is { } used && Path.TrimEndingDirectorySeparator(used) != folder)
        {
            _errors.Add($"--registry-hosts-dir {given} is ignored, because containerd reads {used}");
        }

        return settings;
    }
}
