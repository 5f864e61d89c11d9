using Keelson.Base.Seams;

namespace Keelson.Store.Host.Disk;

/// <summary>Copies files from one directory to another.</summary>
internal static class DiskCopy
{
    private const int PieceBytes = 1 << 20;

    /// <summary>The copies are durable afterwards. They replace what an interrupted run has left.</summary>
    public static void Run(IDisk source, IDisk target, IEnumerable<string> names)
    {
        var piece = new byte[PieceBytes];
        IReadOnlyList<string> existing = target.List();
        foreach (string name in names)
        {
            using IDiskFile from = source.Open(name, DiskOpenMode.Existing);
            if (existing.Contains(name))
            {
                target.Delete(name);
            }

            using IDiskFile to = target.Open(name, DiskOpenMode.New);
            for (long offset = 0; offset < from.Length; offset += PieceBytes)
            {
                to.Write(offset, piece.AsSpan(0, from.Read(offset, piece)));
            }

            to.Sync();
        }

        target.Sync();
    }

    public static long CountBytes(IDisk source, IEnumerable<string> names) => names.Sum(name =>
    {
        using IDiskFile file = source.Open(name, DiskOpenMode.Existing);
        return file.Length;
    });
}
