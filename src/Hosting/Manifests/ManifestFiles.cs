using System.Security.Cryptography;
using Keelson.Hosting.Text;
using Keelson.NodeAgent.Files;

namespace Keelson.Hosting.Manifests;

/// <summary>
/// Finds and reads the files of a manifests folder. Whatever it cannot read is returned, with the reason.
/// </summary>
internal static class ManifestFiles
{
    /// <summary>Parsing takes many times a file's size in memory.</summary>
    public static readonly long BytesMax =
        Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16, 32 << 20, 1 << 30);

    private const int DepthMax = 8;

    /// <summary>The defaults skip names that begin with a dot, such as .git and the lock files of editors.</summary>
    private static readonly EnumerationOptions Search = new() { IgnoreInaccessible = false };

    /// <returns>The path of each manifest with an empty text, and of whatever may hide one with the reason.</returns>
    public static Dictionary<string, string> Find(string folder)
    {
        Dictionary<string, string> found = [];
        Add(found, folder, depth: 0);
        return found;
    }

    /// <summary>Follows links. An unreadable file gets the default stamp, and reading it reports the error.</summary>
    public static (long Length, DateTime Written) StampOf(string path)
    {
        try
        {
            FileInfo file = TargetOf(path);
            return (file.Length, file.LastWriteTimeUtc);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>Empty if the file cannot be read: reading says why.</summary>
    public static string DigestOf(string path)
    {
        try
        {
            RequireReadable(path);
            using FileStream content = File.OpenRead(path);
            return Convert.ToHexString(SHA256.HashData(content));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <exception cref="IOException">The file cannot be read, or is too large.</exception>
    /// <exception cref="FormatException">The file has something other than objects.</exception>
    public static List<ManifestObject> Read(string path)
    {
        RequireReadable(path);
        return ManifestObject.Parse(TextFile.Read(path), path);
    }

    private static FileInfo TargetOf(string path) =>
        File.ResolveLinkTarget(path, returnFinalTarget: true) as FileInfo ?? new FileInfo(path);

    private static void RequireReadable(string path)
    {
        // Opening a pipe would wait for its writer.
        if (NativeFiles.TypeOf(path) is { } type && type != FileType.File)
        {
            throw new IOException($"{path} is not a regular file");
        }

        if (TargetOf(path).Length is var length && length > BytesMax)
        {
            throw new IOException(
                $"{path} has {HumanBytes.Format(length)}, and a manifest may have {BytesMax >> 20} MiB: split it, or "
                + "move it away");
        }
    }

    private static void Add(Dictionary<string, string> found, string folder, int depth)
    {
        try
        {
            foreach (FileSystemInfo entry in new DirectoryInfo(folder).EnumerateFileSystemInfos("*", Search))
            {
                if (entry is DirectoryInfo && depth < DepthMax)
                {
                    Add(found, entry.FullName, depth + 1);
                }
                else if (entry is DirectoryInfo)
                {
                    found[entry.FullName] = $"{entry.FullName} is more than {DepthMax} directories deep";
                }
                else if (YamlDocument.HasExtension(entry.Name))
                {
                    found[entry.FullName] = "";
                }
                else if (YamlDocument.HasExtension(entry.Name.ToLowerInvariant()))
                {
                    found[entry.FullName] = $"{entry.FullName} is not applied: write its extension in lower case";
                }
            }
        }
        catch (DirectoryNotFoundException)
        {
            // It has no files.
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            found[folder] = exception.Message;
        }
    }
}
