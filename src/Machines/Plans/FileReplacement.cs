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

    public static void WriteProgram(string target, Stream content) => DurableFiles.Replace(target, unfinished =>
    {
        using FileStream file = File.Create(unfinished);
        content.CopyTo(file);
        File.SetUnixFileMode(unfinished, FileModes.Program);
    });
}
