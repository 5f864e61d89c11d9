using System.Formats.Tar;
using System.Text.Json;
using System.Text.Json.Nodes;
using Keelson.NodeAgent.Files;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Images;

/// <summary>Imports a folder of image archives with containerd's <c>ctr</c>: CRI has no call for that.</summary>
/// <param name="socket">The runtime's.</param>
/// <param name="record">The file that says which archives are imported.</param>
internal sealed class ImageArchives(IContainerRuntime runtime, string socket, string record, TimeProvider time)
{
    /// <summary>Enough for tens of gigabytes on a slow disk.</summary>
    private static readonly TimeSpan ImportTimeout = TimeSpan.FromHours(1);

    /// <summary>Receives the path of each archive before it is imported.</summary>
    public Action<string> Importing { get; init; } = static _ => { };

    /// <summary>Receives the path and the reason. The other archives are still imported.</summary>
    public Action<string, string> Failed { get; init; } = static (_, _) => { };

    /// <summary>Skips an archive that has not changed, unless one of its images is gone.</summary>
    /// <returns>The names of the images.</returns>
    public async Task<IReadOnlyList<string>> ImportAsync(string folder, CancellationToken cancellation)
    {
        string[] before = File.Exists(record) ? await File.ReadAllLinesAsync(record, cancellation) : [];
        (List<string> names, List<string> imported) = ([], []);
        foreach (FileInfo file in List(folder))
        {
            try
            {
                string version = $"{file.Length} {file.LastWriteTimeUtc:O} {file.Name}";
                string[] own = ReadNames(file.FullName);
                names.AddRange(own);
                if (!before.Contains(version) || !await HasAllAsync(own, cancellation))
                {
                    await ImportAsync(file, cancellation);
                }

                imported.Add(version);
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                Failed(file.FullName, exception.Message);
            }
        }

        if (!imported.SequenceEqual(before))
        {
            Record(imported);
        }

        return names;
    }

    /// <summary>From the index of the OCI layout, and from the manifest of <c>docker save</c>.</summary>
    /// <exception cref="IOException">It is no archive of named images.</exception>
    internal static string[] ReadNames(string path)
    {
        List<string> names = [];
        try
        {
            using var tar = new TarReader(File.OpenRead(path));
            while (tar.GetNextEntry() is { } entry)
            {
                names.AddRange(NamesIn(entry).Select(static name => $"{name}").Where(static name => name.Length > 0));
            }
        }
        catch (Exception exception) when (exception is InvalidDataException or EndOfStreamException or JsonException
            or InvalidOperationException or FormatException)
        {
            throw new IOException($"expected an uncompressed tar archive of images: {exception.Message}", exception);
        }

        return names.Count > 0 ? [.. names.Distinct()]
            : throw new IOException("expected images with names, as `docker save NAME` writes them, and found none");
    }

    private static IEnumerable<JsonNode?> NamesIn(TarEntry entry) => (entry.Name.TrimStart('.', '/'), entry) switch
    {
        ("index.json", { DataStream: { } index }) => (JsonNode.Parse(index)?["manifests"]?.AsArray() ?? [])
            .Select(static image => image?["annotations"]?["io.containerd.image.name"]),
        ("manifest.json", { DataStream: { } manifest }) => (JsonNode.Parse(manifest)?.AsArray() ?? [])
            .SelectMany(static image => image?["RepoTags"]?.AsArray() ?? []),
        _ => [],
    };

    /// <summary>The defaults skip names that begin with a dot, such as a copy in progress.</summary>
    private static IEnumerable<FileInfo> List(string folder) => !Directory.Exists(folder) ? []
        : new DirectoryInfo(folder).GetFiles("*", new EnumerationOptions())
            .Select(static file => file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file)
            .OrderBy(static file => file.Name, StringComparer.Ordinal);

    private async Task<bool> HasAllAsync(string[] names, CancellationToken cancellation) =>
        !(await Task.WhenAll(names.Select(name => runtime.ImageStatusAsync(name, cancellation)))).Contains(null);

    private Task<string> ImportAsync(FileInfo file, CancellationToken cancellation)
    {
        Importing(file.FullName);
        return new Tool("ctr", time) { Timeout = ImportTimeout }
            .RunAsync(["--address", socket, "--namespace", "k8s.io", "images", "import", file.FullName], cancellation);
    }

    private void Record(List<string> imported)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(record)!);
            File.WriteAllLines(record, imported);
        }
        catch (IOException)
        {
            // A node starts with a full disk too. The next start imports again.
        }
    }
}
