using Google.Protobuf;
using Keelson.Base.Identity;
using Keelson.Etcd;
using Keelson.Etcd.Messages;

namespace Keelson.Rpc.Tests;

/// <summary>The writers without objects against Google's: the same bytes for the same response.</summary>
public sealed class EtcdCodecTests
{
    [SeededProperty]
    public bool Header_AnyFields_EqualsGoogleProtobuf(ulong cluster, ulong member, long revision, long term)
    {
        var message = new PutResponse { Header = Message(cluster, member, revision, term) };
        var written = new ArrayBufferWriter<byte>();
        ResponseWriter.Header(written, Header(cluster, member, revision, term));
        return written.WrittenSpan.SequenceEqual(message.ToByteArray());
    }

    [SeededProperty]
    public bool Range_AnyEnd_EqualsGoogleProtobuf(bool more, long count, long revision)
    {
        var message = new RangeResponse { Header = Message(1, 2, revision, 3), More = more, Count = count };
        var written = new ArrayBufferWriter<byte>();
        ResponseWriter.Header(written, Header(1, 2, revision, 3));
        ResponseWriter.RangeEnd(written, more, count);
        return written.WrittenSpan.SequenceEqual(message.ToByteArray());
    }

    [SeededProperty]
    public bool KeepAliveReader_AnyLease_ReadsGoogleProtobuf(long id) =>
        LeaseKeepAliveRequestReader.TryRead(new LeaseKeepAliveRequest { ID = id }.ToByteArray(), out LeaseId lease)
        && lease.Value == id;

    [SeededProperty]
    public bool Watch_AnyHead_EqualsGoogleProtobuf(long watchId, long compactRevision, bool flag, string? reason)
    {
        string clean = System.Text.Encoding.UTF8.GetString(System.Text.Encoding.UTF8.GetBytes(reason ?? string.Empty));
        var head = new WatchHead(Header(1, 2, 3, 4), watchId)
        {
            Created = flag,
            Canceled = !flag,
            CompactRevision = compactRevision,
            CancelReason = clean,
            Fragment = flag,
        };
        var message = new WatchResponse
        {
            Header = Message(1, 2, 3, 4),
            WatchId = watchId,
            Created = flag,
            Canceled = !flag,
            CompactRevision = compactRevision,
            CancelReason = clean,
            Fragment = flag,
        };
        var written = new ArrayBufferWriter<byte>();
        head.Write(written);
        return written.WrittenCount == head.Bytes && written.WrittenSpan.SequenceEqual(message.ToByteArray());
    }

    [SeededProperty]
    public bool KeepAliveReader_AnyBytes_AgreesWithGoogleProtobuf(byte[] bytes)
    {
        bool isRead = LeaseKeepAliveRequestReader.TryRead(bytes, out LeaseId lease);
        try
        {
            return !isRead || LeaseKeepAliveRequest.Parser.ParseFrom(bytes).ID == lease.Value;
        }
        catch (InvalidProtocolBufferException)
        {
            // Google's parser is stricter with what lies inside of unknown fields.
            return true;
        }
    }

    [Test]
    public void EtcdErrors_AllTexts_AreUniqueAndPrefixed()
    {
        RpcStatus[] all =
        [
            .. typeof(EtcdErrors).GetFields().Select(static field => field.GetValue(null)).OfType<RpcStatus>(),
        ];
        RpcStatus[] plain =
        [
            EtcdErrors.LeaderKeyMissing, EtcdErrors.NotElected, EtcdErrors.NobodyElected, EtcdErrors.LockSessionExpired,
        ];
        Assert.That(all, Has.Length.EqualTo(68));
        Assert.That(all.Select(static status => status.Message), Is.Unique);
        Assert.That(
            all.Except(plain).Select(static status => status.Message),
            Is.All.StartsWith("etcdserver: "));
        Assert.That(EtcdErrors.KeyIsEmpty.ToString(), Is.EqualTo("InvalidArgument: etcdserver: key is not provided"));
        Assert.That(EtcdErrors.TooManyRequests.Code, Is.EqualTo(StatusCode.Unknown));
        Assert.That(EtcdErrors.NotEnoughStartedMembers.Code, Is.EqualTo(StatusCode.Unknown));
    }

    [TestCase("a", "b")]
    [TestCase("a\u007F", "a\u0080")]
    public void KeyRange_Prefix_EndsAtNextPrefix(string prefix, string end)
    {
        byte[] expected = System.Text.Encoding.Latin1.GetBytes(end);
        KeyBounds range = KeyBounds.Prefix(System.Text.Encoding.Latin1.GetBytes(prefix));
        Assert.That(range.RangeEnd.ToArray(), Is.EqualTo(expected));
    }

    [Test]
    public void KeyRange_PrefixOfHighBytes_IsCarriedOrOpen()
    {
        byte[] carried = KeyBounds.Prefix(new byte[] { 1, 0xFF, 0xFF }).RangeEnd.ToArray();
        byte[] open = KeyBounds.Prefix(new byte[] { 0xFF }).RangeEnd.ToArray();
        Assert.That((carried, open), Is.EqualTo((new byte[] { 2 }, new byte[] { 0 })));
        Assert.That(KeyBounds.Prefix(default), Is.EqualTo(KeyBounds.All));
    }

    private static AnswerHeader Header(ulong cluster, ulong member, long revision, long term) =>
        new(new ClusterId(cluster), new MemberId(member), new Revision(revision), new Term(Math.Abs(term % 1_000_000)));

    private static ResponseHeader Message(ulong cluster, ulong member, long revision, long term) => new()
    {
        ClusterId = cluster,
        MemberId = member,
        Revision = revision,
        RaftTerm = (ulong)Math.Abs(term % 1_000_000),
    };
}
