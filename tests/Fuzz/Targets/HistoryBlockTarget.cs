using Keelson.Fuzz.Driver;
using Keelson.Store.History;

namespace Keelson.Fuzz.Targets;

/// <summary>
/// Decompresses a damaged block with a damaged dictionary. With their checksums corrected, Zstandard sees any bytes.
/// It must stay within the frames' buffer, and the same decoder must still read a sound block.
/// </summary>
internal sealed class HistoryBlockTarget : FuzzTarget
{
    private const int GuardBytes = 64;
    private const byte Guard = 0xA5;

    private readonly byte[] _frames = [.. Enumerable.Range(0, 12).SelectMany(HistoryImage.Document)];
    private readonly Lazy<byte[]> _dictionary = new(Train);

    public override string Name => "historyblock";

    public override int SmokeInputs => 3000;

    public override Func<bool> Prepare(FuzzInput input)
    {
        (byte[] stored, byte[] dictionary) = (input.Parts[0], input.Parts is [_, var second] ? second : []);
        byte[]? sound = Corpus.FirstOrDefault(each => each.Parts.ElementAtOrDefault(1).SequenceEqual(dictionary))
            ?.Parts[0];
        byte[] buffer = [.. Enumerable.Repeat(Guard, _frames.Length + GuardBytes)];
        return () =>
        {
            using BlockDecoder? decoder = TryCreate(dictionary);
            Span<byte> frames = buffer.AsSpan(0, _frames.Length);
            bool isRead = decoder?.TryDecode(stored, frames) == true;
            bool isSame = isRead && frames.SequenceEqual(_frames);
            // The caller verifies the dictionary's checksum.
            FuzzViolationException.Require(!isRead || isSame || input.Resealed || sound is null, "other frames");
            FuzzViolationException.Require(
                !buffer.AsSpan(_frames.Length).ContainsAnyExcept(Guard), "bytes after the frames have changed");
            FuzzViolationException.Require(
                sound is null || (decoder!.TryDecode(sound, frames) && frames.SequenceEqual(_frames)),
                "a sound block is not read after this one");
            return isSame;
        };
    }

    public override bool TryReseal(byte[][] parts)
    {
        if (parts[0].Length >= HistorySegmentLayout.ChecksumBytes)
        {
            HistorySegmentLayout.Seal(parts[0]);
        }

        return true;
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() =>
        [new FuzzInput(Compress([])), new FuzzInput([Compress(_dictionary.Value), _dictionary.Value])];

    private static BlockDecoder? TryCreate(byte[] dictionary)
    {
        try
        {
            return new BlockDecoder(dictionary);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static byte[] Train()
    {
        var sample = new DictionarySample(8 << 10);
        for (int number = 0; number < DictionarySample.Pieces; number++)
        {
            sample.Add(HistoryImage.Document(number));
            sample.EndPiece();
        }

        byte[] dictionary = sample.Train();
        FuzzViolationException.Require(dictionary.Length > 0, "the sample gives no dictionary");
        return dictionary;
    }

    private byte[] Compress(byte[] dictionary)
    {
        using var encoder = new BlockEncoder(dictionary);
        byte[] block = [.. _frames];
        return block[..encoder.Shrink(block)];
    }
}
