namespace Keelson.ApiServer.Storage.Encryption;

/// <summary>A plugin that speaks to a key management service.</summary>
internal sealed record KmsSettings
{
    private const string Scheme = "unix:";

    /// <summary>Upstream defaults to v1.</summary>
    public string? ApiVersion { get; set; }

    /// <summary>Stored in each value that the plugin protects.</summary>
    public string? Name { get; set; }

    public string? Endpoint { get; set; }

    /// <summary>The timeout of each call, as a Go duration.</summary>
    public string? Timeout { get; set; }

    /// <summary>Only KMS v1 has this setting.</summary>
    public int? Cachesize { get; set; }

    /// <summary>Zero if the timeout is invalid. The default is upstream's.</summary>
    public TimeSpan ReadTimeout() => GoDuration.TryParse(Timeout ?? "3s", out TimeSpan timeout) ? timeout : default;

    /// <summary>
    /// Null if it is invalid. "unix:///@name" is an abstract socket (kms, pkg/util/util.go), which begins with NUL.
    /// </summary>
    public string? ReadSocket()
    {
        string rest = Endpoint?.StartsWith(Scheme, StringComparison.Ordinal) == true ? Endpoint[Scheme.Length..] : "";
        string path = Uri.UnescapeDataString(rest.StartsWith("//", StringComparison.Ordinal) ? rest[2..] : rest);
        return path is ['/', '@', .. var name] ? $"\0{name}" : path is ['/', _, ..] ? path : null;
    }

    /// <param name="plugins">The names of earlier plugins; gets this one's.</param>
    public IEnumerable<string> FindErrors(HashSet<string> plugins)
    {
        if (ApiVersion is null or "" or "v1")
        {
            return
            [
                ".kms.apiVersion: KMS v1 is not supported: set v2, with a plugin that speaks it. What a v1 plugin has "
                + "encrypted must be rewritten by kube-apiserver first",
            ];
        }

        (string Field, string? Error)[] all =
        [
            ("apiVersion", ApiVersion == "v2" ? null : "expected v2"),
            ("name", string.IsNullOrEmpty(Name) ? "name is a mandatory field for a provider"
                : Name.Contains(':', StringComparison.Ordinal) ? "must not contain ':'"
                : plugins.Add(Name) ? null
                : "duplicate KMS provider name, names must be unique"),
            ("endpoint", ReadSocket() is null ? "expected a socket such as unix:///run/kms.sock" : null),
            ("timeout", ReadTimeout() > TimeSpan.Zero ? null : "timeout should be a positive value, such as 3s"),
            ("cachesize", Cachesize is null ? null : "cachesize is not supported in v2"),
        ];
        return all.Where(static entry => entry.Error is not null)
            .Select(static entry => $".kms.{entry.Field}: {entry.Error}");
    }
}
