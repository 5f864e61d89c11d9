using System.Text.Json;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Images;

/// <summary>
/// Applies a node's registry settings. Logins go with each pull. CRI has nothing for mirrors and CAs, so they go into
/// the files that containerd reads at each pull (containerd's hosts.md).
/// </summary>
internal sealed class RegistryHosts(IReadOnlyList<Registry> registries)
{
    /// <summary>The first line. Files without it are somebody else's.</summary>
    private const string Mark = "# Written by keelson at each start, from its registry settings.";

    private const string FileName = "hosts.toml";

    public bool NeedsFiles => registries.Any(NeedsFile);

    /// <summary>Those of the mirrors of the image's registry, and then the registry's own.</summary>
    public IReadOnlyList<RegistryLogin> FindLogins(string image) =>
        Find(RegistryLogins.RepositoryOf(image).Split('/')[0]) is not { } registry ? [] :
        [
            .. from each in registry.Mirrors.Select(mirror => Find(mirror.Authority)).Append(registry).Distinct()
               where each?.Login is not null
               select each.Login! with { Server = each.Server },
        ];

    /// <summary>Also removes the files of settings that are gone.</summary>
    /// <exception cref="IOException">A file cannot be written, or is somebody else's.</exception>
    public void Write(string folder)
    {
        Dictionary<string, Registry> wanted = registries.Where(NeedsFile)
            .ToDictionary(registry => Path.Combine(PathSegment.Of(registry.Host).In(folder), FileName));
        IEnumerable<string> found = (Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
            .Select(static each => Path.Combine(each, FileName)).Where(File.Exists);
        foreach (string path in found.Except(wanted.Keys).Where(IsOwn))
        {
            File.Delete(path);
        }

        foreach ((string path, Registry registry) in wanted)
        {
            Write(path, string.Concat(LinesOf(registry).Select(static line => $"{line}\n")));
        }
    }

    private static bool NeedsFile(Registry registry) => registry.Mirrors.Count > 0 || registry.CAFile.Length > 0;

    private static bool IsOwn(string path) => File.ReadLines(path).FirstOrDefault() == Mark;

    /// <summary>TOML's basic strings have JSON's escapes.</summary>
    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private static string[] TrustOf(Registry? host) => host is { CAFile: [_, ..] file } ? [$"ca = {Quote(file)}"] : [];

    private static void Write(string path, string text)
    {
        if (File.Exists(path) && !IsOwn(path))
        {
            throw new IOException($"{path} was not written by keelson, and stays as it is: move it away");
        }

        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        Rpc.Certificates.PrivateFiles.Write(path, text);
    }

    private Registry? Find(string host) => registries.FirstOrDefault(registry => registry.Host == host);

    private IEnumerable<string> LinesOf(Registry registry) =>
    [
        Mark,
        $"server = {Quote(registry.Server)}",
        .. TrustOf(registry),
        // containerd 1.6 ignores a file without this table.
        "[host]",
        .. registry.Mirrors.SelectMany(mirror => (string[])
        [
            $"[host.{Quote(mirror.AbsoluteUri.TrimEnd('/'))}]",
            """capabilities = ["pull", "resolve"]""",
            // Otherwise containerd appends /v2.
            $"override_path = {(mirror.AbsolutePath == "/" ? "false" : "true")}",
            .. TrustOf(Find(mirror.Authority)),
        ]),
    ];
}
