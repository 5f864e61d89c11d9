using System.Text.RegularExpressions;
using Keelson.Hosting.Nodes;
using Keelson.StoreServer.Logging;

namespace Keelson.Cli.Flags;

/// <summary>Makes the paths of a command line mean the same in another directory, such as a service's.</summary>
internal static partial class AbsolutePaths
{
    /// <param name="words">Flags as "--name value" or "--name=value"; the store's may have one dash.</param>
    /// <param name="from">The directory in which they were typed.</param>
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

    private static string Resolve(string name, string value, string from) => value.Length == 0 ? value : name switch
    {
        "log-outputs" => string.Join(
            ',',
            value.Split(',').Select(target => LogTargets.IsFile(target) ? Path.GetFullPath(target, from) : target)),
        "audit-log-path" when value == "-" => value,
        "container-runtime-endpoint" => Path.GetFullPath(ContainerRuntimes.PathOf(value), from),
        _ => Path.GetFullPath(value, from),
    };

    /// <summary>Kubernetes and etcd name their flags for paths in these ways, and no others.</summary>
    [GeneratedRegex(
        "^--?(?<name>[a-z-]*(dir|file|path|conf|config)|discovery-(cacert|cert|key)|log-outputs"
        + "|container-runtime-endpoint)([=:](?<value>.*))?$",
        RegexOptions.ExplicitCapture | RegexOptions.Singleline)]
    private static partial Regex PathFlag();
}
