using System.Text.Json;
using Keelson.NodeAgent.Runtime;
using Keelson.NodeAgent.Values;

namespace Keelson.NodeAgent.Images;

/// <summary>
/// Applies a node's registry settings. Logins go with each pull. CRI has nothing for mirrors and CAs, so they go into
/// the files that containerd reads at each pull (containerd's hosts.md). containerd compares hosts as text, so each
/// gets the spelling that it will look for.
/// </summary>
internal sealed class RegistryHosts(IReadOnlyList<Registry> registries)
{
    /// <summary>The first line. Files without it are somebody else's.</summary>
    private const string Mark = "# Written by keelson at each start, from its registry settings.";

    private const string FileName = "hosts.toml";

    public bool NeedsFiles => registries.Any(NeedsFile);

    /// <summary>The logins of the mirrors of the image's registry, and then the registry's own.</summary>
    public IReadOnlyList<RegistryLogin> FindLogins(string image)
    {
        string own = RegistryAddress.ServerOf(RegistryLogins.RepositoryOf(image).Split('/')[0]);
        IEnumerable<string> servers = MirrorsOf(own).Select(static mirror => mirror.GetLeftPart(UriPartial.Authority));
        return
        [
            .. from server in servers.Append(own).Distinct()
               let login = SettingsOf(server).LastOrDefault(static each => each.Login is not null)?.Login
               where login is not null
               select login with { Server = server },
        ];
    }

    /// <summary>Also removes the files of settings that are gone.</summary>
    /// <exception cref="IOException">A file cannot be written, or is somebody else's.</exception>
    public void Write(string folder)
    {
        string[] hosts = [.. registries.Where(NeedsFile).SelectMany(static each => SpellingsOf(each.Host)).Distinct()];
        foreach (string stale in Directory.Exists(folder) ? Directory.GetDirectories(folder) : [])
        {
            if (!hosts.Contains(Path.GetFileName(stale)))
            {
                RemoveOwn(stale);
            }
        }

        List<string> foreign = [];
        foreach (string host in hosts)
        {
            string path = Path.Combine(PathSegment.Of(host).In(folder), FileName);
            if (FindForeign(folder, host, path) is { } other)
            {
                foreign.Add(other);
                continue;
            }

            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            Rpc.Certificates.PrivateFiles.Write(path, string.Concat(LinesOf(host).Select(static line => $"{line}\n")));
        }

        if (foreign.Count > 0)
        {
            throw new IOException(
                $"{string.Join(" and ", foreign)} was not written by keelson, and stays as it is: move it away");
        }
    }

    private static bool NeedsFile(Registry registry) => registry.Mirrors.Count > 0 || registry.CAFile.Length > 0;

    private static bool IsOwn(string path) => File.ReadLines(path).FirstOrDefault() == Mark;

    /// <summary>How the names of a registry's images may begin. To containerd, index.docker.io is docker.io.</summary>
    private static string[] SpellingsOf(string host)
    {
        var address = RegistryAddress.Parse(host);
        if (address.Port is not (null or RegistryAddress.HttpsPort))
        {
            return [host, string.Create(CultureInfo.InvariantCulture, $"{address.Name}:{address.Port}")];
        }

        return address.Name == RegistryAddress.Hub
            ? [RegistryAddress.Hub, RegistryAddress.HubServer]
            : [host, address.Name, $"{address.Name}:443"];
    }

    /// <summary>
    /// Somebody else's file in the place of ours, or a folder that hides ours: containerd looks for HOST_PORT_ before
    /// HOST:PORT (its core/remotes/docker/config/config_unix.go).
    /// </summary>
    private static string? FindForeign(string folder, string host, string path)
    {
        if (File.Exists(path) && !IsOwn(path))
        {
            return path;
        }

        int colon = host.LastIndexOf(':');
        string? preferred = colon > 0 ? Path.Combine(folder, $"{host[..colon]}_{host[(colon + 1)..]}_") : null;
        return Directory.Exists(preferred) ? preferred : null;
    }

    /// <summary>An empty folder would hide the settings in containerd's folder _default.</summary>
    private static void RemoveOwn(string hostFolder)
    {
        string path = Path.Combine(hostFolder, FileName);
        if (File.Exists(path) && IsOwn(path))
        {
            File.Delete(path);
            if (Directory.GetFileSystemEntries(hostFolder).Length == 0)
            {
                Directory.Delete(hostFolder);
            }
        }
    }

    /// <summary>TOML's basic strings have JSON's escapes.</summary>
    private static string Quote(string text) =>
        $"\"{JsonEncodedText.Encode(text, System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\"";

    private IEnumerable<Registry> SettingsOf(string server) => Uri.TryCreate(server, UriKind.Absolute, out Uri? url)
        ? registries.Where(registry => RegistryAddress.Parse(registry.Host).Covers(url))
        : [];

    private IEnumerable<Uri> MirrorsOf(string server) =>
        SettingsOf(server).SelectMany(static registry => registry.Mirrors).Distinct();

    private string[] TrustOf(string server) =>
        SettingsOf(server).LastOrDefault(static each => each.CAFile.Length > 0) is { } host
            ? [$"ca = {Quote(host.CAFile)}"]
            : [];

    private IEnumerable<string> LinesOf(string host)
    {
        string server = RegistryAddress.ServerOf(host);
        return
        [
            Mark,
            $"server = {Quote(server)}",
            .. TrustOf(server),
            // containerd 1.6 ignores a file without this table.
            "[host]",
            .. MirrorsOf(server).SelectMany(mirror => (string[])
            [
                $"[host.{Quote(mirror.AbsoluteUri.TrimEnd('/'))}]",
                """capabilities = ["pull", "resolve"]""",
                // Otherwise containerd appends /v2.
                $"override_path = {(mirror.AbsolutePath == "/" ? "false" : "true")}",
                .. TrustOf(mirror.AbsoluteUri),
            ]),
        ];
    }
}
