using System.Text.RegularExpressions;
using Keelson.Hosting.Nodes;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Flags;

/// <summary>Makes the paths of a command line mean the same in another directory, such as a service's.</summary>
internal static partial class AbsolutePaths
{
    /// <param name="words">Flags as "--name value" or "--name=value"; the store's may have one dash.</param>
    /// <param name="from">The directory in which they were typed.</param>
    /// <exception cref="FormatException">A path needs a shell.</exception>
    public static string[] Of(IReadOnlyList<string> words, string from)
    {
        string[] result = [.. words];
        for (int index = 0; index < result.Length; index++)
        {
            if (PathFlag().Match(result[index]) is not { Success: true } flag)
            {
                continue;
            }

            string name = flag.Groups["name"].Value;
            if (flag.Groups["value"] is { Success: true } value)
            {
                result[index] = result[index][..value.Index] + Resolve(name, value.Value, from);
            }
            else if (++index < result.Length)
            {
                result[index] = Resolve(name, result[index], from);
            }
        }

        return result;
    }

    /// <summary>
    /// An error for a path that only a shell would expand; null for others. A directory that has been made under such
    /// a name goes on being used.
    /// </summary>
    public static string? FindUnexpanded(string flag, string path, string from)
    {
        string first = path.Split('/')[0];
        return first is ['~' or '$', ..] && !Path.Exists(Path.Combine(from, first))
            ? $"{flag} takes a path, and {first} is not expanded here: write it in full"
            : null;
    }

    private static string Resolve(string name, string value, string from) => value.Length == 0 ? value : name switch
    {
        "log-outputs" => string.Join(
            ',',
            value.Split(',').Select(target => LogTargets.IsFile(target) ? FullPathOf(name, target, from) : target)),
        "audit-log-path" when value == "-" => value,
        "container-runtime-endpoint" => FullPathOf(name, ContainerRuntimes.PathOf(value), from),
        "registry-ca" => string.Join(
            ',',
            value.Split(',').Select(pair =>
                pair.Split('=', 2) is [var host, [_, ..] file] ? $"{host}={FullPathOf(name, file, from)}" : pair)),
        _ => FullPathOf(name, value, from),
    };

    private static string FullPathOf(string name, string path, string from) =>
        FindUnexpanded($"--{name}", path, from) is { } error
            ? throw new FormatException(error)
            : Path.GetFullPath(path, from);

    /// <summary>Kubernetes and etcd name their flags for paths in these ways, and no others.</summary>
    [GeneratedRegex(
        "^--?(?<name>[a-z-]*(dir|file|path|conf|config)|discovery-(cacert|cert|key)|log-outputs"
        + "|container-runtime-endpoint|registry-ca|kubelet-(certificate-authority|client-certificate|client-key))"
        + "([=:](?<value>.*))?$",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex PathFlag();
}
