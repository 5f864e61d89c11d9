using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;
using Keelson.Rpc.Certificates;
using Keelson.Store.Host.Snapshots;

namespace Keelson.Hosting.Upgrades;

/// <summary>Replaces files so that a power cut leaves the old or the new one whole.</summary>
internal static class FileReplacement
{
    public static void CopyProgram(string source, string target)
    {
        using FileStream content = File.OpenRead(source);
        WriteProgram(target, content);
    }

    public static void WriteProgram(string target, Stream content)
    {
        string unfinished = target + PrivateFiles.UnfinishedSuffix;
        try
        {
            using (FileStream file = File.Create(unfinished))
            {
                content.CopyTo(file);
            }

            File.SetUnixFileMode(unfinished, FileModes.Program);
            Finish(unfinished, target);
        }
        finally
        {
            File.Delete(unfinished);
        }
    }

    /// <summary>Gives a file that is whole its name.</summary>
    public static void Finish(string unfinished, string target)
    {
        using (FileStream file = File.OpenWrite(unfinished))
        {
            file.FlushDurably();
        }

        File.Move(unfinished, target, overwrite: true);
        SnapshotRestore.Sync(Path.GetDirectoryName(target)!);
    }
}
