namespace Keelson.Compare.Cases;

/// <summary>The files that the project embeds.</summary>
internal static class EmbeddedFiles
{
    public static IEnumerable<string> Named(string prefix) => typeof(EmbeddedFiles).Assembly.GetManifestResourceNames()
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal)).Order(StringComparer.Ordinal);

    public static string Read(string name)
    {
        using var reader = new StreamReader(typeof(EmbeddedFiles).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }
}
