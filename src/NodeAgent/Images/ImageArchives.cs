using System.Formats.Tar;
using System.Security.Cryptography;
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

    /// <summary>Has the name NAME@DIGEST of each image that was ever imported, which looks like a pulled one.</summary>
    private string DigestRecord => $"{record}-digests";

    /// <summary>Skips an archive that has not changed, unless one of its images is gone.</summary>
    /// <returns>The names of the images, also of those whose archives are gone or have changed.</returns>
    public async Task<IReadOnlyList<string>> ImportAsync(string folder, CancellationToken cancellation)
    {
        string[] before = await ReadLinesAsync(record, cancellation);
        (List<string> names, List<string> imported) = ([], []);
        Dictionary<string, string>? digests = null;
        foreach (FileInfo file in List(folder))
        {
            try
            {
                (string[] own, string hash) = ReadIndex(file.FullName);
                names.AddRange(own);
                // Earlier releases recorded no hash.
                string former = $"{file.Length} {file.LastWriteTimeUtc:O} {file.Name}";
                string version = $"{file.Length} {hash} {file.Name}";
                if (!(before.Contains(version) || before.Contains(former)) || !await HasAllAsync(own, cancellation))
                {
                    Importing(file.FullName);
                    await RunAsync(["import", file.FullName], cancellation);
                    digests = null;
                }

                digests ??= await ListDigestsAsync(cancellation);
                await NameByDigestAsync(own, digests, cancellation);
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

        return [.. names.Union(await ReadLinesAsync(DigestRecord, cancellation))];
    }

    private static async Task<string[]> ReadLinesAsync(string path, CancellationToken cancellation) =>
        File.Exists(path) ? await File.ReadAllLinesAsync(path, cancellation) : [];

    /// <summary>Reads the index of the OCI layout, and the manifest of <c>docker save</c>.</summary>
    /// <returns>The images' names, and a hash of those lists, which name all other content by its digest.</returns>
    /// <exception cref="IOException">The file is not an archive of named images.</exception>
    private static (string[] Names, string Hash) ReadIndex(string path)
    {
        List<string> names = [];
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            using var tar = new TarReader(File.OpenRead(path));
            while (tar.GetNextEntry() is { } entry)
            {
                string kind = entry.Name.TrimStart('.', '/');
                if (kind is "index.json" or "manifest.json" && entry.DataStream is { } content
                    && JsonNode.Parse(content) is { } list)
                {
                    hash.AppendData(System.Text.Encoding.UTF8.GetBytes(list.ToJsonString()));
                    names.AddRange(NamesIn(kind, list).Select(static name => $"{name}").Except([""]));
                }
            }
        }
        catch (Exception exception) when (exception is InvalidDataException or EndOfStreamException or JsonException
            or InvalidOperationException or FormatException)
        {
            throw new IOException($"expected an uncompressed tar archive of images: {exception.Message}", exception);
        }

        return names.Count > 0 ? ([.. names.Distinct()], Convert.ToHexStringLower(hash.GetHashAndReset()))
            : throw new IOException("expected images with names, as `docker save NAME` writes them, and found none");
    }

    private static IEnumerable<JsonNode?> NamesIn(string kind, JsonNode list) => kind == "index.json"
        ? (list["manifests"]?.AsArray() ?? [])
            .Select(static image => image?["annotations"]?["io.containerd.image.name"])
        : list.AsArray().SelectMany(static image => image?["RepoTags"]?.AsArray() ?? []);

    /// <summary>The defaults skip names that begin with a dot, such as a copy in progress.</summary>
    private static IEnumerable<FileInfo> List(string folder) => !Directory.Exists(folder) ? []
        : new DirectoryInfo(folder).GetFiles("*", new EnumerationOptions())
            .Select(static file => file.ResolveLinkTarget(returnFinalTarget: true) as FileInfo ?? file)
            .OrderBy(static file => file.Name, StringComparer.Ordinal);

    private async Task<bool> HasAllAsync(string[] names, CancellationToken cancellation) =>
        !(await Task.WhenAll(names.Select(name => runtime.ImageStatusAsync(name, cancellation)))).Contains(null);

    /// <summary>By the name of each image, from the columns REF, TYPE and DIGEST.</summary>
    private async Task<Dictionary<string, string>> ListDigestsAsync(CancellationToken cancellation)
    {
        Dictionary<string, string> digests = new(StringComparer.Ordinal);
        foreach (string line in (await RunAsync(["list"], cancellation)).Split('\n').Skip(1))
        {
            if (line.Split(' ', StringSplitOptions.RemoveEmptyEntries) is [var name, _, var digest, ..])
            {
                digests[name] = digest;
            }
        }

        return digests;
    }

    /// <summary>
    /// A pull names an image NAME@DIGEST too, and an import does not. The runtime looks for that name if a pod pins a
    /// digest, with or without a tag (containerd, internal/cri/server/images/service.go: LocalResolve).
    /// </summary>
    private async Task NameByDigestAsync(
        string[] names, Dictionary<string, string> digests, CancellationToken cancellation)
    {
        foreach (string name in names)
        {
            // The names of `docker save` are short, and are completed by the import.
            string repository = RegistryLogins.RepositoryOf(name);
            string stored = digests.ContainsKey(name) ? name : $"{repository}:{name.Split(':')[^1]}";
            if (!digests.TryGetValue(stored, out string? digest))
            {
                continue;
            }

            // The record comes first, because an image with this name and no record would be collected.
            string pinned = $"{repository}@{digest}";
            await RecordDigestAsync(pinned, cancellation);
            if (digests.TryAdd(pinned, digest))
            {
                await RunAsync(["tag", stored, pinned], cancellation);
            }
        }
    }

    private async Task RecordDigestAsync(string name, CancellationToken cancellation)
    {
        string[] known = await ReadLinesAsync(DigestRecord, cancellation);
        if (!known.Contains(name))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(DigestRecord)!);
            Rpc.Certificates.PrivateFiles.Write(DigestRecord, $"{string.Join('\n', known.Append(name))}\n");
        }
    }

    private Task<string> RunAsync(string[] arguments, CancellationToken cancellation) =>
        new Tool("ctr", time) { Timeout = ImportTimeout }
            .RunAsync(["--address", socket, "--namespace", "k8s.io", "images", .. arguments], cancellation);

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
