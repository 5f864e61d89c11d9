using Keelson.Base.Tasks;
using Keelson.NodeAgent.Files;

namespace Keelson.Machines.Plans;

/// <summary>Replaces programs so that a power cut leaves the old or the new one whole.</summary>
internal static class FileReplacement
{
    public static void CopyProgram(string source, string target)
    {
        using FileStream content = File.OpenRead(source);
        WriteProgram(target, content);
    }

    /// <exception cref="IOException">One of them cannot be read.</exception>
    public static bool AreEqual(string one, string other) =>
        new FileInfo(one).Length == new FileInfo(other).Length && ReleaseFile.HashOf(one) == ReleaseFile.HashOf(other);

    public static void WriteProgram(string target, Stream content) => DurableFiles.Replace(target, unfinished =>
    {
        using FileStream file = File.Create(unfinished);
        content.CopyTo(file);
        File.SetUnixFileMode(unfinished, FileModes.Program);
    });
}
