using Keelson.Hosting.Local;

namespace Keelson.Hosting.Manifests;

/// <summary>How the last attempt to apply a file ended. A master records these for <c>keelson status</c>.</summary>
/// <param name="Error">Empty if all its objects were applied.</param>
internal sealed record ManifestResult(string File, string Error)
{
    public static ManifestResult[] ReadAll(string directory) =>
    [
        .. from line in HintFile.Applied.Read(directory)
           let parts = line.Split('\t', 2)
           select new ManifestResult(parts[0], parts.ElementAtOrDefault(1) ?? ""),
    ];

    public static void WriteAll(string directory, IEnumerable<ManifestResult> results, Action<string> warn) =>
        HintFile.Applied.TryWrite(
            directory, results.Select(static result => $"{Flatten(result.File)}\t{Flatten(result.Error)}"), warn);

    private static string Flatten(string text) => string.Concat(text.Select(static c => char.IsControl(c) ? ' ' : c));
}
