using Keelson.Base.Seams;
using Keelson.Store.History;

namespace Keelson.Store.Tests.History;

/// <summary>
/// Plays the host's part for the history: it performs writes and syncs, and keeps two roots that survive a crash.
/// </summary>
internal sealed class HistoryHost(IDisk disk)
{
    /// <summary>
    /// The encoded states in the newer and in the older root. Writing a root is atomic in this model.
    /// </summary>
    public byte[] Newer { get; private set; } = HistoryStateCodec.Encode(HistoryState.Empty);

    public byte[] Older { get; private set; } = HistoryStateCodec.Encode(HistoryState.Empty);

    public static HistoryState Decode(byte[] root)
    {
        Assert.That(HistoryStateCodec.TryDecode(root, out HistoryState state), Is.True);
        return state;
    }

    /// <summary>Writes a checkpoint of the whole history.</summary>
    public void Checkpoint(HistoryStore history) => Checkpoint(history, history.Position);

    /// <summary>Writes a checkpoint up to a position.</summary>
    public void Checkpoint(HistoryStore history, HistoryPosition position)
    {
        using var checkpoint = new HistoryCheckpoint(history, position);
        while (checkpoint.TryTake(out HistoryWrite write))
        {
            Assert.That(write.Bytes.Length, Is.InRange(1, history.Options.WriteBytesMax));
            Write(write);
        }

        Sync(checkpoint.Files);
        PublishRoot(checkpoint.Complete());
    }

    public void Write(HistoryWrite write)
    {
        if (write.Bytes.IsEmpty)
        {
            return;
        }

        DiskOpenMode mode = write.Offset == 0 && !disk.List().Contains(write.FileName)
            ? DiskOpenMode.New
            : DiskOpenMode.Existing;
        using IDiskFile file = disk.Open(write.FileName, mode);
        file.Write(write.Offset, write.Bytes);
    }

    public void Sync(IEnumerable<string> files)
    {
        foreach (string name in files)
        {
            using IDiskFile file = disk.Open(name, DiskOpenMode.Existing);
            file.Sync();
        }

        disk.Sync();
    }

    public void PublishRoot(HistoryState state) => (Newer, Older) = (HistoryStateCodec.Encode(state), Newer);

    /// <summary>Starts from one of the roots, and deletes the files that neither root names.</summary>
    public HistoryState Start(bool fromOlder)
    {
        if (fromOlder)
        {
            Newer = Older;
        }

        HashSet<string> named =
            [.. Decode(Newer).Segments.Concat(Decode(Older).Segments).Select(static segment => segment.FileName)];
        foreach (string name in disk.List().Where(name => !named.Contains(name)))
        {
            disk.Delete(name);
        }

        disk.Sync();
        return Decode(Newer);
    }

    /// <summary>The content of all files.</summary>
    public Dictionary<string, byte[]> Files()
    {
        var files = new Dictionary<string, byte[]>();
        foreach (string name in disk.List())
        {
            using IDiskFile file = disk.Open(name, DiskOpenMode.Existing);
            byte[] bytes = new byte[file.Length];
            file.Read(0, bytes);
            files.Add(name, bytes);
        }

        return files;
    }
}
