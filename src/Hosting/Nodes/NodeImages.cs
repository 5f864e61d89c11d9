using Keelson.Hosting.Machines;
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
    /// <summary>containerd 2 reads this by default, and does not report the folder.</summary>
    public const string DefaultHostsFolder = "/etc/containerd/certs.d";

    private readonly List<string> _errors = [];

    private string Socket => ContainerRuntimes.PathOf(node.RuntimeEndpoint);

    /// <returns>The names of the imported images, which no registry may have.</returns>
    public async Task<IReadOnlyList<string>> PrepareAsync(CancellationToken cancellation)
    {
        await WriteHostsAsync(cancellation);
        var archives = new ImageArchives(runtime, Socket, Path.Combine(node.NodeDirectory, "imported"), context.Time)
        {
            Importing = path => context.Output.WriteLine($"importing {path}"),
            Failed = (path, reason) => _errors.Add($"{path} was not imported: {reason}"),
        };
        IReadOnlyList<string> names = await archives.ImportAsync(
            node.ImageDirectory ?? Path.Combine(node.DataDirectory, "images"), cancellation);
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

    private async Task WriteHostsAsync(CancellationToken cancellation)
    {
        var hosts = new RegistryHosts(node.Settings.Registries);
        string folder = Socket == OwnContainerd.Socket
            ? new OwnContainerd(Path.GetFullPath(node.DataDirectory)).HostsFolder
            : await runtime.ReadHostsFolderAsync(cancellation) ?? DefaultHostsFolder;
        try
        {
            if (folder.Length > 0)
            {
                hosts.Write(folder);
            }
            else if (hosts.NeedsFiles)
            {
                throw new IOException("the runtime must be a containerd whose registry.config_path names a directory");
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _errors.Add($"registry mirrors and CAs are not in effect: {exception.Message}");
        }
    }
}
