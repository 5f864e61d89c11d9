using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Base.Seams;
using Keelson.Fuzz.Driver;
using Keelson.Store;
using Keelson.Store.History;

namespace Keelson.Fuzz.Targets;

/// <summary>Reads damaged history segments: the result is the original data or a report of damage.</summary>
internal sealed class HistorySegmentTarget(bool isCompressed) : FuzzTarget
{
    private readonly HistoryImage _image = new(80, isCompressed);

    public override string Name => isCompressed ? "compressedsegment" : "historysegment";

    public override int SmokeInputs => isCompressed ? 600 : 1250;

    /// <summary>Each change is read, and may throw, however small its compressed file is.</summary>
    public override long AllocatedBytesMax(FuzzInput input) => Math.Max(
        base.AllocatedBytesMax(input),
        isCompressed ? FuzzLimits.AllocationFactor * _image.State.Segments.Sum(static each => (long)each.End) : 0);

    public override Func<bool> Prepare(FuzzInput input)
    {
        IDisk disk = BudgetedDisk.For(input, DiskImage.Create(_image.Names, input.Parts));
        return () =>
        {
            using var epochs = new EpochGate();
            using var history = new HistoryStore(HistoryImage.Options, epochs, disk, _image.State);
            bool whole = true;
            foreach (ChangeRevision revision in _image.Changes)
            {
                whole &= Read(history, revision, input.Resealed);
            }

            return whole & Walk(history, input.Resealed);
        };
    }

    public override bool TryReseal(byte[][] parts)
    {
        foreach (byte[] part in parts)
        {
            int at = HistorySegmentLayout.HeaderBytes;
            while (!isCompressed && at < part.Length
                && HistoryFrameLayout.FrameBytes(part.AsSpan(at)) is var length and > 0)
            {
                HistoryFrameLayout.Seal(part.AsSpan(at, length));
                at += length;
            }

            int footer = part.AsSpan().IndexOf(HistorySegmentLayout.FooterMagic);
            if (footer >= 0 && part.Length - footer >= HistorySegmentLayout.FooterHeadBytes)
            {
                ResealFooter(part.AsSpan(footer));
            }
        }

        if (isCompressed)
        {
            ResealBlocks(parts);
        }

        return true;
    }

    protected override IReadOnlyList<FuzzInput> CreateCorpus() => [new FuzzInput(_image.Files)];

    /// <summary>Seals the bytes at which the dictionaries and the compressed blocks were written.</summary>
    private void ResealBlocks(byte[][] parts)
    {
        foreach ((byte[] part, byte[] written, SegmentState segment) in parts.Zip(_image.Files, _image.State.Segments))
        {
            byte[] index = segment == _image.State.Segments[^1]
                ? _image.State.OpenIndex
                : written[(segment.StoredEnd + HistorySegmentLayout.FooterHeadBytes)..];
            BlockTable table = segment.Written(index).Table;
            Reseal(part, HistorySegmentLayout.HeaderBytes, table[0].StoredOffset);
            for (int entry = 0; entry < table.Index.Count; entry++)
            {
                BlockPlace block = table[entry];
                Reseal(part, block.StoredOffset, block.IsCompressed ? block.StoredOffset + block.StoredLength : 0);
            }
        }

        static void Reseal(byte[] part, int start, int end)
        {
            if (start < end && end <= part.Length)
            {
                HistorySegmentLayout.Seal(part.AsSpan(start..end));
            }
        }
    }

    private void ResealFooter(Span<byte> footer)
    {
        int entryBytes = SparseIndexView.EntryBytesOf(isCompressed);
        int entries = (footer.Length - HistorySegmentLayout.FooterHeadBytes) / entryBytes;
        int length = HistorySegmentLayout.FooterHeadBytes + (entries * entryBytes);
        BinaryPrimitives.WriteInt32LittleEndian(footer[HistorySegmentLayout.FooterEntriesOffset..], entries);
        BinaryPrimitives.WriteUInt32LittleEndian(
            footer[HistorySegmentLayout.FooterChecksumOffset..],
            Crc32C.Compute(footer[HistorySegmentLayout.FooterSegmentOffset..length]));
    }

    private bool Read(HistoryStore history, ChangeRevision revision, bool resealed)
    {
        using EpochPin pin = history.Epochs.Enter();
        try
        {
            bool same = history.Read(revision).SequenceEqual(_image.KeyValue(revision));
            FuzzViolationException.Require(same || resealed, $"revision {revision} was never written like this");
            return same;
        }
        catch (StoreDamageException)
        {
            return false;
        }
    }

    private bool Walk(HistoryStore history, bool resealed)
    {
        using EpochPin pin = history.Epochs.Enter();
        var cursor = new HistoryCursor(history);
        cursor.Seek(Revision.First);
        int found = 0;
        try
        {
            while (cursor.TryNext(_image.State.Position.Revision, out HistoryFrame frame))
            {
                bool asWritten = found < _image.Changes.Count
                    && frame.Revision == _image.Changes[found]
                    && frame.KeyValue.SequenceEqual(_image.KeyValue(frame.Revision));
                FuzzViolationException.Require(asWritten || resealed, $"a frame {frame.Revision} was never written");
                found++;
                FuzzViolationException.Require(found < 100_000, "frames without end");
            }
        }
        catch (StoreDamageException)
        {
            return false;
        }

        FuzzViolationException.Require(found == _image.Changes.Count || resealed, "frames are missing without damage");
        return true;
    }
}
