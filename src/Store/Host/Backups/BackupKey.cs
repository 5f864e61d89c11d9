using System.Text;

namespace Keelson.Store.Host.Backups;

/// <summary>Reads the file with the key of backups (docs/formats/piece.md).</summary>
internal static class BackupKey
{
    private const int BytesMin = 32;

    private static readonly char[] Blanks = [' ', '\t'];

    /// <summary>
    /// The first secret encrypts; white space does not count in it. The others only open backups of releases up to
    /// 0.6.0, for which line breaks counted, also if a copy has joined or broken the key's lines since.
    /// </summary>
    /// <exception cref="IOException">The key file cannot be read, or is too short.</exception>
    public static byte[][] ReadSecrets(string keyFile)
    {
        byte[] bytes = File.ReadAllBytes(keyFile);
        using var reader = new StreamReader(new MemoryStream(bytes));
        string text = reader.ReadToEnd().Trim();
        byte[] former = Encoding.UTF8.GetBytes(text);
        if (former.Length < BytesMin)
        {
            throw new IOException($"expected at least {BytesMin} random characters in {keyFile}, found "
                + $"{former.Length}: write it with `head -c 32 /dev/urandom | base64`");
        }

        if (text.Contains('\uFFFD', StringComparison.Ordinal))
        {
            // Latin-1 keeps every byte as it is.
            return [Encoding.Latin1.GetBytes(string.Join('\n', LinesOf(Encoding.Latin1.GetString(bytes)))), former];
        }

        string[] lines = LinesOf(text);
        string joined = string.Concat(lines.SelectMany(static line => line.Split(Blanks)));
        // OpenSSL breaks base64 after 64 characters, and coreutils after 76.
        IEnumerable<string> forms =
            from layout in (string[][])[[joined], lines, [text], Wrap(joined, 64), Wrap(joined, 76)]
            from end in (string[])["\n", "\r\n"]
            select string.Join(end, layout);
        return [.. forms.Distinct().Select(Encoding.UTF8.GetBytes)];
    }

    private static string[] LinesOf(string text) =>
        [.. text.Split('\r', '\n').Select(static line => line.Trim(Blanks)).Where(static line => line.Length > 0)];

    private static string[] Wrap(string text, int width) => [.. text.Chunk(width).Select(static at => new string(at))];
}
