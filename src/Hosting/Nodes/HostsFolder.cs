using Keelson.Hosting.Local;
using Keelson.NodeAgent.Images;

namespace Keelson.Hosting.Nodes;

/// <summary>
/// Remembers where a node has written registry settings for a containerd that is not its own, which may not tell later.
/// </summary>
/// <param name="directory">The node's data directory.</param>
internal sealed class HostsFolder(string directory)
{
    private static readonly HintFile Record = new(Path.Combine("node", "hosts-folder"));

    /// <summary>Call it before files are written there. Those in the former folder are removed.</summary>
    /// <param name="folder">Null if there will be no files outside the data directory.</param>
    /// <param name="warn">Is told if the folder cannot be recorded.</param>
    public void MoveTo(string? folder, Action<string> warn)
    {
        if (Record.Read(directory).FirstOrDefault() == folder)
        {
            return;
        }

        RemoveFiles();
        Directory.CreateDirectory(Path.GetDirectoryName(Record.PathIn(directory))!);
        Record.TryWrite(directory, folder is null ? [] : [folder], warn);
    }

    /// <summary>Other people's files stay.</summary>
    public void RemoveFiles()
    {
        if (Record.Read(directory) is [[_, ..] folder])
        {
            new RegistryHosts([]).Write(folder);
        }
    }
}
