namespace Keelson.Store.Tree;

/// <summary>
/// A piece of a checkpoint for the host to write. The bytes are valid until the next piece is taken. The first piece of
/// a file creates it. An empty piece needs no write; it only gives the host time for other work.
/// </summary>
internal readonly record struct PageWrite(int Segment, long Offset, ReadOnlyMemory<byte> Bytes)
{
    public string File => PageAddress.FileName(Segment);
}
