using Keelson.Network.Dns;

namespace Keelson.Network.Tests.Dns;

public sealed class MessageTests
{
    private const string Query = "1234 0100 0001 0000 0000 0000 ";
    private const string Org = "03 4f7267 00 0001 0001 ";

    [Test]
    public void Write_OfWhatWasRead_GivesTheSameBytes()
    {
        // For "Org": an alias "a.b" in one label below it, a mail server of that, a record of no known type, EDNS.
        byte[] bytes = BytesOf("1234 8180 0001 0003 0000 0001 " + Org
            + "c00c 0005 0001 0000003c 0006 03612e62c00c"
            + "c021 000f 0001 0000003c 0004 000ac021"
            + "c021 ff00 0001 0000003c 0002 c00c"
            + "00 0029 04d0 00008000 0000");

        DnsMessage message = DnsReader.Read(bytes)!;

        Assert.That(message.Question, Is.EqualTo(new Question("org", RecordType.A)));
        Assert.That(message.Answers[1].Targets, Is.EqualTo([$"a{DomainName.InnerDot}b.org"]));
        Assert.That(message.Edns, Is.EqualTo(new Edns(1232, WantsSignatures: true)));
        Assert.That(Write(message, 512), Is.EqualTo(bytes));
    }

    [TestCase(Query, Description = "no question")]
    [TestCase(Query + "03 6f72", Description = "a label that is cut")]
    [TestCase(Query + "c00c 0001 0001", Description = "a pointer to itself")]
    [TestCase(Query + "01 61 c00c 0001 0001", Description = "a circle")]
    [TestCase(Query + "c012 0001 0001 00", Description = "a pointer forwards")]
    [TestCase(Query + "c004 0001 0001", Description = "a pointer into the header")]
    [TestCase(Query + "41 00 0001 0001", Description = "a kind of label that is not defined")]
    [TestCase("1234 0100 0002 0000 0000 0000 " + Org + Org)]
    [TestCase("1234 0100 0001 ffff ffff ffff " + Org)]
    [TestCase("1234 0100 0001 0000 0000 0002 " + Org + "00002904d0000000000000 00002904d0000000000000")]
    [TestCase("1234 0100 0001 0001 0000 0000 " + Org + "c00c 0005 0001 00000001 0001 c00c")]
    public void ReadQuery_OfMalformedBytes_IsAFormatError(string hex) =>
        Assert.That(Responses.ErrorOf(Responses.ReadQuery(BytesOf(hex))!), Is.EqualTo(ResponseCode.FormErr));

    [TestCase(Query + Org, null)]
    [TestCase("1234 2800 0001 0000 0000 0000 " + Org, "NotImp")]
    [TestCase(Query + "00 00fc 0001", "Refused")]
    [TestCase(Query + "00 0010 0003", "Refused")]
    [TestCase("1234 0100 0001 0000 0000 0001 " + Org + "00 0029 04d0 00010000 0000", "BadVers")]
    public void FaultOf_Query_SaysWhyItIsNotServed(string hex, string? expected) =>
        Assert.That(Responses.ErrorOf(Responses.ReadQuery(BytesOf(hex))!)?.ToString(), Is.EqualTo(expected));

    [TestCase("1234 0100 0001")]
    [TestCase("1234 8100 0001 0000 0000 0000 " + Org)]
    public void ReadQuery_OfResponseOrScrap_IsNone(string hex) =>
        Assert.That(Responses.ReadQuery(BytesOf(hex)), Is.Null);

    [TestCase(61, true)]
    [TestCase(62, false)]
    public void Read_OfLongName_TakesNoMoreThan255Bytes(int lastLabel, bool isRead)
    {
        string name = string.Join('.', new[] { 63, 63, 63, lastLabel }.Select(static size => new string('a', size)));

        byte[] bytes = Write(new DnsMessage { Question = new Question(name, RecordType.A) }, 512);

        Assert.That(DnsReader.Read(bytes)?.Question!.Name, Is.EqualTo(isRead ? name : null));
    }

    [TestCase(30, 0, 30, 0, false)]
    [TestCase(31, 0, 30, 0, true)]
    [TestCase(20, 10, 20, 10, false)]
    [TestCase(20, 11, 20, 0, false)]
    public void Write_OfMoreThanFits_LeavesOutWholeRecords(int answers, int more, int kept, int moreKept, bool isCut)
    {
        var message = new DnsMessage
        {
            Question = new Question("org", RecordType.A),
            Answers = AddressesOf(answers),
            Additional = AddressesOf(more),
            Edns = new Edns(512, WantsSignatures: false),
        };

        DnsMessage read = DnsReader.Read(Write(message, 512))!;

        Assert.That(
            (read.Answers.Count, read.Additional.Count, read.Has(HeaderBits.Truncated), read.Edns),
            Is.EqualTo((kept, moreKept, isCut, message.Edns)));
    }

    [Test]
    public void Write_BeyondTheReachOfPointers_KeepsAllNames()
    {
        string[] names = [.. Enumerable.Range(0, 2000).Select(static number => $"host-{number / 2}.org")];
        var message = new DnsMessage
        {
            Answers = [.. names.Select(static name => ResourceRecord.Address(name, IPAddress.Loopback))],
        };

        DnsMessage read = DnsReader.Read(Write(message, DnsMessage.BytesMax))!;

        Assert.That(read.Answers.Select(static record => record.Name), Is.EqualTo(names));
    }

    [TestCase(0, 0)]
    [TestCase(2, 2)]
    [TestCase(int.MaxValue, 1)]
    public void To_OfAliasAndAddresses_RotatesTheAddresses(int turn, int first)
    {
        ResourceRecord[] all = [ResourceRecord.Link("a", RecordType.Cname, "org"), .. AddressesOf(3)];

        DnsMessage response = Responses.To(new DnsMessage(), new DnsMessage { Answers = all }, turn);

        Assert.That(response.Answers, Is.EquivalentTo(all));
        Assert.That(response.Answers.Take(2), Is.EqualTo([all[0], all[1 + first]]));
    }

    [TestCase("nameserver 10.0.0.1\r\n# nameserver 10.0.0.2\nnameserver\tfd00::1 ; b", "10.0.0.1:53 [fd00::1]:53")]
    [TestCase("search a\nnameserver\nnameserver x\nnameserver 0.0.0.0:54", "127.0.0.1:54")]
    [TestCase("nameserver 10.96.0.10\nnameserver ::ffff:10.96.0.10\nnameserver 127.0.0.1:55", "")]
    public void Parse_OfResolverFile_LeavesOutThisServer(string text, string expected)
    {
        IPEndPoint[] found =
            ResolverList.Parse(text, [IPEndPoint.Parse("10.96.0.10:53"), IPEndPoint.Parse("0.0.0.0:55")]);

        Assert.That(string.Join<IPEndPoint>(' ', found), Is.EqualTo(expected));
    }

    private static ResourceRecord[] AddressesOf(int count) =>
        [.. Enumerable.Range(0, count).Select(static number => ResourceRecord.Address("org", new IPAddress(number)))];

    private static byte[] BytesOf(string hex) => Convert.FromHexString(hex.Replace(" ", ""));

    private static byte[] Write(DnsMessage message, int bytesMax)
    {
        byte[] room = new byte[bytesMax];
        return room[..DnsWriter.Write(message, room)];
    }
}
