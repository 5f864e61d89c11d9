using Keelson.Store.Mvcc;

namespace Keelson.Store.Tests.Mvcc;

public sealed class BatchTests
{
    /// <summary>A put of the key "a" on a condition about lease 7: the newest version that 0.5.0 writes.</summary>
    private const string Version4 = "0400000001000000000000000000000000000000000000000000000000000000"
        + "0A000000110000002208000000000000000710011A030A0161";

    [Test]
    public void Version4_IsStillReadAndWritten_UntilABatchHasAJump()
    {
        var reader = new BatchReader(Convert.FromHexString(Version4));
        reader.RequireKnown(default);
        Assert.That(reader.Next());
        var writer = new BatchWriter();
        writer.Add(reader.Kind, reader.Request);
        writer.Finish(0);
        Assert.That(Convert.ToHexString(writer.Payload), Is.EqualTo(Version4));

        writer.Add(RequestKind.Jump, [8, 100]);
        writer.Finish(0);
        Assert.That(writer.Payload[BatchLayout.VersionOffset], Is.EqualTo(5));
    }

    [SeededProperty]
    public bool Reader_AnyRequests_ComeBackInOrder(byte[][] requests, long time, ulong incarnation, long number)
    {
        var writer = new BatchWriter();
        foreach (byte[] request in requests)
        {
            writer.Add(RequestKind.Put, request);
        }

        var origin = new BatchOrigin(incarnation, number);
        writer.Finish(time, origin);
        var reader = new BatchReader(writer.Payload);
        List<byte[]> read = [];
        while (reader.Next())
        {
            read.Add(reader.Request.ToArray());
        }

        return !reader.Malformed && reader.ClusterTimeMilliseconds == time && reader.Origin == origin
            && read.Count == requests.Length && read.Zip(requests).All(pair => pair.First.SequenceEqual(pair.Second));
    }

    [SeededProperty]
    public bool Reader_AnyBytes_Terminates(byte[] bytes)
    {
        byte[] batch = [BatchLayout.Version, .. bytes];
        var reader = new BatchReader(batch);
        int requests = 0;
        while (reader.Next())
        {
            requests++;
        }

        return requests <= batch.Length;
    }

    [Test]
    public void Writer_LargeRequest_HasItsOwnBatch()
    {
        var writer = new BatchWriter();
        Assert.That(writer.HasSpace(BatchLayout.BatchBytesMax * 2), Is.True);
        writer.Add(RequestKind.Put, new byte[BatchLayout.BatchBytesMax * 2]);
        Assert.That(writer.HasSpace(1), Is.False);
        writer.Clear();
        Assert.That(writer.HasSpace(1), Is.True);
    }

    [Test]
    public void Document_Offsets_MatchTheCode()
    {
        Assert.That(FormatDocument.Read("batch.md").Offsets("Header"), Is.SupersetOf(new Dictionary<string, int>
        {
            ["Version"] = BatchLayout.VersionOffset,
            ["RequestCount"] = BatchLayout.RequestCountOffset,
            ["ClusterTime"] = BatchLayout.ClusterTimeOffset,
            ["OriginIncarnation"] = BatchLayout.OriginIncarnationOffset,
            ["OriginNumber"] = BatchLayout.OriginNumberOffset,
        }));
        Assert.That(FormatDocument.Read("batch.md").Offsets("Request"), Is.SupersetOf(new Dictionary<string, int>
        {
            ["RequestKind"] = BatchLayout.RequestKindOffset,
            ["RequestLength"] = BatchLayout.RequestLengthOffset,
        }));
    }
}
