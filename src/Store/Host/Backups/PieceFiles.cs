using Keelson.Base.Codec;
using Keelson.Store.Host.Threads;

namespace Keelson.Store.Host.Backups;

/// <summary>Reads and writes the pieces of one timeline with one key. A piece is a protobuf message.</summary>
internal sealed record PieceFiles(IBackupTarget Target, TimelineName Name, PieceCipher Cipher)
{
    /// <summary>A <see cref="BatchRecord"/>, or a piece of a state transfer.</summary>
    public const int RecordField = 1;

    /// <summary>What the store's owner needs beside the data, such as a master's keys.</summary>
    public const int AttachmentField = 2;

    public string PlaceOf(PieceName piece) => $"{Target.Place}/{Name}/{piece}";

    /// <summary>Returns when the target has given the piece back unchanged.</summary>
    public void Write(PieceName piece, ReadOnlySpan<byte> plain)
    {
        (PooledBuffer file, PooledBuffer stored) = (new(), new());
        Cipher.Seal($"{Name}/{piece}", plain, file);
        Target.Write($"{Name}", $"{piece}", file.WrittenMemory);
        if (!Target.TryRead($"{Name}", $"{piece}", stored) || !stored.Written.SequenceEqual(file.Written))
        {
            Delete(piece);
            throw new IOException($"{PlaceOf(piece)} does not have the bytes that were written to it");
        }

        // After a failure the buffers are not reused, since a request that timed out may still read them.
        file.Release();
        stored.Release();
    }

    /// <summary>Returns what is wrong with the piece, or null.</summary>
    public string? Read(PieceName piece, PooledBuffer plain)
    {
        var file = new PooledBuffer();
        plain.Clear();
        string? fault = Target.TryRead($"{Name}", $"{piece}", file)
            ? Cipher.Open($"{Name}/{piece}", file.Written, plain)
            : "is missing";
        file.Release();
        return fault;
    }

    /// <summary>Reads pieces in order. The caller releases each one's content.</summary>
    public IEnumerable<(PieceName Piece, string? Fault, PooledBuffer Plain)> ReadAll(PieceName[] pieces)
    {
        Queue<ValueTask<(PieceName, string?, PooledBuffer)>> reads = [];
        foreach (PieceName piece in pieces)
        {
            reads.Enqueue(Target.ReadsAhead == 0 ? new(Load(piece)) : new(LoopWorkers.RunAsync(() => Load(piece))));
            if (reads.Count > Target.ReadsAhead)
            {
                yield return CallerThread.Wait(reads.Dequeue());
            }
        }

        while (reads.Count > 0)
        {
            yield return CallerThread.Wait(reads.Dequeue());
        }

        (PieceName, string?, PooledBuffer) Load(PieceName piece)
        {
            var plain = new PooledBuffer();
            return (piece, Read(piece, plain), plain);
        }
    }

    public void Delete(PieceName piece) => Target.Delete($"{Name}", $"{piece}");
}
