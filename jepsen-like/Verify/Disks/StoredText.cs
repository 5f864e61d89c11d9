using System.Text;

namespace Keelson.Chaos.Disks;

/// <summary>Finds a text in the files of Keelson or etcd, so that the same thing can be damaged in both.</summary>
internal static class StoredText
{
    private const int PieceBytes = 4 << 20;

    /// <summary>Each place of the text, in the log or in the other files.</summary>
    /// <exception cref="InvalidOperationException">There is none.</exception>
    public static List<(string File, long Offset)> Find(string folder, string text, bool isInLog)
    {
        string[] patterns = isInLog ? ["log-*", "*.wal"] : ["history-*", "db"];
        List<(string File, long Offset)> places =
        [
            .. from pattern in patterns
               from file in Directory.GetFiles(folder, pattern, SearchOption.AllDirectories)
               from offset in FindIn(file, Encoding.UTF8.GetBytes(text))
               select (file, offset),
        ];
        return places.Count > 0 ? places : throw new InvalidOperationException(
            $"expected \"{text}\" in {string.Join(" or ", patterns)} in {folder}: write more data");
    }

    private static List<long> FindIn(string path, byte[] text)
    {
        List<long> offsets = [];
        var piece = new byte[PieceBytes + text.Length - 1];
        try
        {
            using var file = File.OpenHandle(path, share: FileShare.ReadWrite);
            for (long start = 0; RandomAccess.Read(file, piece, start) is > 0 and var read;)
            {
                int found = piece.AsSpan(0, read).IndexOf(text);
                if (found >= 0)
                {
                    offsets.Add(start + found);
                }

                start += found >= 0 ? found + 1 : PieceBytes;
            }
        }
        catch (FileNotFoundException)
        {
            // The server no longer needed the file.
        }

        return offsets;
    }
}
