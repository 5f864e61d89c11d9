using System.IO.Enumeration;
using System.Text;
using System.Text.Json;
using Keelson.NodeAgent.Runtime;

namespace Keelson.NodeAgent.Images;

/// <summary>
/// Finds the credentials for an image in secrets of the types kubernetes.io/dockerconfigjson and
/// kubernetes.io/dockercfg (kubernetes, pkg/credentialprovider/keyring.go and config.go).
/// </summary>
internal static class RegistryLogins
{
    private const string DefaultRegistry = "index.docker.io";

    /// <inheritdoc cref="Choose"/>
    public static IReadOnlyList<RegistryLogin> Find(string image, IEnumerable<Secret> secrets) =>
        Choose(image, secrets.SelectMany(Read));

    /// <returns>
    /// The matching logins, with those for the longest part of the image's name first. Each may be tried.
    /// </returns>
    public static IReadOnlyList<RegistryLogin> Choose(
        string image, IEnumerable<(string Place, RegistryLogin Login)> entries)
    {
        ILookup<string, RegistryLogin> all = entries.ToLookup(
            static entry => entry.Place, static entry => entry.Login, StringComparer.Ordinal);
        string repository = RepositoryOf(image);
        RegistryLogin[] found =
        [
            .. all.Where(group => Covers(group.Key, repository))
                .OrderByDescending(static group => group.Key, StringComparer.Ordinal).SelectMany(static group => group),
        ];
        return found.Length > 0 || !repository.StartsWith("docker.io/", StringComparison.Ordinal)
            ? found : [.. all[DefaultRegistry]];
    }

    /// <summary>
    /// Without tag and digest, and with the registry that runtimes add (distribution/reference, normalize.go:
    /// splitDockerDomain).
    /// </summary>
    internal static string RepositoryOf(string image)
    {
        string name = image.Split('@')[0];
        int tag = name.LastIndexOf(':');
        if (tag > name.LastIndexOf('/'))
        {
            name = name[..tag];
        }

        if (name.Split('/', 2) is [var first, var rest]
            && (first == "localhost" || first.AsSpan().ContainsAny('.', ':') || first.Any(char.IsAsciiLetterUpper)))
        {
            if (first is not (RegistryAddress.Hub or DefaultRegistry))
            {
                return name;
            }

            name = rest;
        }

        return name.Contains('/', StringComparison.Ordinal) ? $"docker.io/{name}" : $"docker.io/library/{name}";
    }

    /// <summary>
    /// Whether a pattern matches a repository: host labels may have wildcards, the ports must be equal, and the
    /// pattern's path must be a prefix of the repository's.
    /// </summary>
    internal static bool Covers(string pattern, string repository)
    {
        (string host, string path) = Split(pattern);
        (string ownHost, string ownPath) = Split(repository);
        string[] parts = host.Split('.', ':');
        string[] ownParts = ownHost.Split('.', ':');
        return ownPath.StartsWith(path, StringComparison.Ordinal)
            && host.Contains(':', StringComparison.Ordinal) == ownHost.Contains(':', StringComparison.Ordinal)
            && parts.Length == ownParts.Length
            && parts.Zip(ownParts).All(static pair =>
                FileSystemName.MatchesSimpleExpression(pair.First, pair.Second, ignoreCase: false));
    }

    /// <param name="logins">An object with a property for each registry.</param>
    internal static (string Place, RegistryLogin Login)[] Read(JsonElement logins) =>
        [.. logins.EnumerateObject().Select(static property => (PatternOf(property.Name), LoginOf(property.Value)))];

    private static (string Host, string Path) Split(string pattern)
    {
        int slash = pattern.IndexOf('/', StringComparison.Ordinal);
        return slash < 0 ? (pattern, "") : (pattern[..slash], pattern[slash..]);
    }

    private static (string Place, RegistryLogin Login)[] Read(Secret secret)
    {
        byte[]? content = secret.Type switch
        {
            "kubernetes.io/dockerconfigjson" => secret.Data?.GetValueOrDefault(".dockerconfigjson"),
            "kubernetes.io/dockercfg" => secret.Data?.GetValueOrDefault(".dockercfg"),
            _ => null,
        };
        if (content is null)
        {
            return [];
        }

        try
        {
            using var document = JsonDocument.Parse(content);
            JsonElement root = document.RootElement;
            return (secret.Type == "kubernetes.io/dockerconfigjson" ? PropertyOf(root, "auths") : root) is { } all
                ? Read(all)
                : [];
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or FormatException)
        {
            // Validation only checks for a JSON object, so the entries may be malformed. Such a secret has no logins.
            return [];
        }
    }

    /// <summary>
    /// Drops a key's scheme and API version: "https://registry.example/v1/" becomes "registry.example".
    /// </summary>
    private static string PatternOf(string key)
    {
        string pattern = key.Split("://")[^1];
        (string host, string path) = Split(pattern);
        if (path is "/v1" or "/v2" || path.StartsWith("/v1/", StringComparison.Ordinal)
            || path.StartsWith("/v2/", StringComparison.Ordinal))
        {
            path = path[3..];
        }

        return path == "/" ? host : host + path;
    }

    private static RegistryLogin LoginOf(JsonElement entry)
    {
        string Text(string name) => PropertyOf(entry, name)?.GetString() ?? "";
        return Text("auth") is { Length: > 0 } both
            && Encoding.UTF8.GetString(Decode(both)).Split(':', 2) is [var user, var password]
                ? new RegistryLogin(user, password)
                : new RegistryLogin(Text("username"), Text("password"));
    }

    /// <summary>Go's decoder of JSON ignores the case of names.</summary>
    private static JsonElement? PropertyOf(JsonElement owner, string name) => owner.EnumerateObject()
        .Where(property => property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
        .Select(static property => (JsonElement?)property.Value).LastOrDefault();

    /// <summary>Base64, whose padding some tools leave out.</summary>
    private static byte[] Decode(string text)
    {
        text = text.ReplaceLineEndings("").Trim();
        return Convert.FromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '='));
    }
}
