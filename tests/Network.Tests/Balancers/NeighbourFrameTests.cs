using Keelson.Network.Balancers;

namespace Keelson.Network.Tests.Balancers;

/// <summary>
/// Goal: only whole questions for the node's addresses are answered. Real packets prove the responses.
/// </summary>
public sealed class NeighbourFrameTests
{
    private const string Arp = "0200000000FE 0806 0001 0800 06 04 0001 0200000000FE 0A0000FE 000000000000 0A000064";
    private const string Header = "3333FF000064 0200000000FE 86DD 60000000 0018 3A";
    private const string Rest = "FD0000000000000000000000000000FE FF0200000000000000000001FF000064 "
        + "87 00 0000 00000000 FD000000000000000000000000000064";

    private static readonly byte[] Mac = [2, 0, 0, 0, 0, 1];
    private static readonly HashSet<IPAddress> Own = [IPAddress.Parse("10.0.0.100"), IPAddress.Parse("fd00::64")];

    [TestCase($"FFFFFFFFFFFF {Arp}", true)]
    [TestCase($"020000000001 {Arp}", true)]
    [TestCase($"020000000002 {Arp}", false)]
    [TestCase($"{Header} FF {Rest}", true)]
    [TestCase($"{Header} FE {Rest}", false)]
    public void Question_IsAnswered_IfItIsWholeAndForThisNode(string digits, bool isAnswered)
    {
        byte[] frame = Convert.FromHexString(digits.Replace(" ", "", StringComparison.Ordinal));
        Assert.That(NeighbourFrames.Respond(frame, Mac, Own)?[..6], Is.EqualTo(isAnswered ? frame[6..12] : null));
        Assert.That(NeighbourFrames.Respond(frame, Mac, new HashSet<IPAddress>()), Is.Null);
        Assert.That(
            Enumerable.Range(0, frame.Length).Select(cut => NeighbourFrames.Respond(frame.AsSpan(0, cut), Mac, Own)),
            Is.All.Null);
    }

    /// <summary>Two nodes that both believe they have an address must not keep each other busy.</summary>
    [Test]
    public void Announcement_IsNotAnswered() => Assert.That(
        Own.Select(
            static address => NeighbourFrames.Respond(NeighbourFrames.Announce(address, [2, 0, 0, 0, 0, 2]), Mac, Own)),
        Is.All.Null);

    [Test]
    public void Claim_IsReadBack_AndAQueryGetsTheReplyOfAPlainResponder([Range(1, 4)] int number)
    {
        foreach (IPAddress address in Own)
        {
            byte[] frame = NeighbourFrames.Write((ClaimMessage)number, address, [2, 0, 0, 0, 0, 2]);
            byte[]? reply = NeighbourFrames.Respond(NeighbourFrames.Write(ClaimMessage.Query, address, Mac), Mac, Own);

            Assert.That(NeighbourFrames.ReadClaim(frame), Is.EqualTo(((ClaimMessage)number, address)));
            Assert.That(
                NeighbourFrames.ReadClaim(reply)?.Message, Is.AnyOf(ClaimMessage.Heartbeat, ClaimMessage.Announce));
            Assert.That(
                () => frame.Select((_, cut) => NeighbourFrames.ReadClaim(frame.AsSpan(0, cut))).ToList(),
                Throws.Nothing);
        }
    }
}
