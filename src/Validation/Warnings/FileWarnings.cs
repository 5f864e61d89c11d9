using Keelson.Objects.CoreV1;

namespace Keelson.Validation.Warnings;

/// <summary>
/// Warnings about files of a volume that hide each other (kubernetes, pkg/api/pod/warnings.go:
/// warningsForOverlappingVirtualPaths).
/// </summary>
internal static class FileWarnings
{
    public static IEnumerable<string> Of(Volume volume)
    {
        List<string> warnings = [];
        List<(string Path, string Source)> projected = [];
        foreach (VolumeProjection source in volume.Projected?.Sources ?? [])
        {
            projected.AddRange(Of(source));
            if (source.DeepEquals(new VolumeProjection()))
            {
                warnings.Add($"volume {GoStrings.Quote(volume.Name)} (Projected) has no sources provided");
            }
        }

        if (volume.ConfigMap is { } map)
        {
            AddOverlaps($"ConfigMap {GoStrings.Quote(map.Name)}", [.. Of(map.Items, "")]);
        }

        if (volume.Secret is { } secret)
        {
            AddOverlaps($"Secret {GoStrings.Quote(secret.SecretName)}", [.. Of(secret.Items, "")]);
        }

        if (volume.DownwardAPI is { } pod)
        {
            AddOverlaps("DownwardAPI", [.. Of(pod.Items, "")]);
        }

        AddOverlaps("Projected", [.. projected]);
        return warnings;

        void AddOverlaps(string kind, (string Path, string Source)[] files)
        {
            foreach (string both in Overlaps(files))
            {
                warnings.Add($"volume {GoStrings.Quote(volume.Name)} ({kind}): overlapping paths: {both}");
            }
        }
    }

    private static IEnumerable<(string Path, string Source)> Of(VolumeProjection source) =>
        source.ConfigMap is { Items: not null } map ? Of(map.Items, $"ConfigMap {GoStrings.Quote(map.Name)}")
        : source.Secret is { Items: not null } secret ? Of(secret.Items, $"Secret {GoStrings.Quote(secret.Name)}")
        : source.DownwardAPI is { Items: not null } pod ? Of(pod.Items, "DownwardAPI")
        : source.ServiceAccountToken is { } token ? [(token.Path, "ServiceAccountToken")]
        : [];

    private static IEnumerable<(string Path, string Source)> Of(List<KeyToPath>? items, string source) =>
        (items ?? []).Select(item => (item.Path, source));

    private static IEnumerable<(string Path, string Source)> Of(List<DownwardAPIVolumeFile>? items, string source) =>
        (items ?? []).Select(item => (item.Path, source));

    /// <summary>
    /// Limits the files that are compared with each other; the rest is ignored, since these are only warnings.
    /// </summary>
    private const int ComparedMax = 256;

    /// <summary>Each file with the previous ones that have the same path, or one above or below it.</summary>
    private static IEnumerable<string> Overlaps((string Path, string Source)[] files)
    {
        for (int index = 0; index < Math.Min(files.Length, ComparedMax); index++)
        {
            string path = files[index].Path.TrimEnd('/');
            foreach ((string other, string source) in files.Take(index))
            {
                if (AreNested(path, other.TrimEnd('/')))
                {
                    yield return $"{Show(path, files[index].Source)} with {Show(other.TrimEnd('/'), source)}";
                }
            }
        }
    }

    private static bool AreNested(string path, string other) =>
        path.Length > 0 && other.Length > 0
        && ($"{path}/".StartsWith($"{other}/", StringComparison.Ordinal)
            || $"{other}/".StartsWith($"{path}/", StringComparison.Ordinal));

    private static string Show(string path, string source) =>
        source.Length == 0 ? GoStrings.Quote(path) : $"{GoStrings.Quote(path)} ({source})";
}
