using System.Text.RegularExpressions;

namespace Keelson.NodeAgent.Cri;

/// <summary>What a runtime's configuration says about pulling images.</summary>
internal sealed partial record PullSettings
{
    private const string Images = "plugins.'io.containerd.cri.v1.images'";
    private const string Registry = $"{Images}.registry";

    /// <summary>From containerd 2.2 on (its plugins/cri/images/plugin.go).</summary>
    private const string DefaultPath = "/etc/containerd/certs.d:/etc/docker/certs.d";

    /// <summary>Where the runtime looks for mirrors and CAs; null if that is nowhere, or is not known.</summary>
    public string? HostsFolder { get; init; }

    /// <summary>Why mirrors and CAs have no effect, and what to do about it; null if they work.</summary>
    public string? Obstacle { get; init; }

    /// <summary>The configuration could not be read.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Empty if the runtime reports it itself, or if it is not known.</summary>
    public string SandboxImage { get; init; } = "";

    [GeneratedRegex("""\A(?<key>\w+) = (?<quote>['"]?)(?<value>.*)\k<quote>\z""")]
    private static partial Regex Assignment { get; }

    /// <param name="path">The setting registry.config_path, which is a list of directories.</param>
    public static PullSettings OfVersion1(string path) => path.Length > 0
        ? new() { HostsFolder = path.Split(':')[0] }
        : new() { Obstacle = Advise("is empty", "plugins.'io.containerd.grpc.v1.cri'.registry") };

    /// <param name="dump">The output of <c>containerd config dump</c>, which is in the newest format.</param>
    /// <param name="version">The version of that containerd.</param>
    public static PullSettings OfVersion2(string dump, string version)
    {
        Dictionary<string, string> values = Parse(dump);
        string path = values.GetValueOrDefault($"{Registry}.config_path", "");
        bool hasDefault = version.Split('.') is not ["2", "0" or "1", ..]
            && !dump.Contains($"[{Registry}.mirrors", StringComparison.Ordinal);
        string[] folders = (path.Length == 0 && hasDefault ? DefaultPath : path).Split(':');
        var settings = new PullSettings
        {
            HostsFolder = folders[0].Length > 0 ? folders[0] : null,
            SandboxImage = values.GetValueOrDefault($"{Images}.pinned_images.sandbox", ""),
        };

        // From 2.1 on, the transfer service pulls by default. It takes a list for the name of one directory
        // (containerd, core/transfer/registry/registry.go: NewOCIRegistry).
        bool usesTransfer = values.GetValueOrDefault($"{Images}.use_local_image_pull") == "false";
        if (settings.HostsFolder is null || (folders.Length > 1 && usesTransfer))
        {
            return settings with { Obstacle = Advise(path.Length == 0 ? "is empty" : "is a list", Registry) };
        }

        return settings;
    }

    private static string Advise(string found, string table) =>
        $"containerd's registry.config_path {found}. Set config_path under [{table}] to one directory, such as "
        + "/etc/containerd/certs.d, and restart containerd";

    /// <summary>A dump has one table header or assignment on each line, and names each table in full.</summary>
    private static Dictionary<string, string> Parse(string dump)
    {
        Dictionary<string, string> values = new(StringComparer.Ordinal);
        string table = "";
        foreach (string line in dump.Split('\n', StringSplitOptions.TrimEntries))
        {
            if (line.StartsWith('['))
            {
                table = line.Trim('[', ']').Replace('"', '\'');
            }
            else if (Assignment.Match(line) is { Success: true } match)
            {
                values[$"{table}.{match.Groups["key"].Value}"] = match.Groups["value"].Value;
            }
        }

        return values;
    }
}
