using Keelson.Network.WireGuard;

namespace Keelson.Network.Tests.WireGuard;

/// <summary>Goal: a peer that is heard is left alone, and a silent one is sought everywhere.</summary>
public sealed class PeerSearchTests
{
    private const string Learnt = "198.51.100.7:40000";

    private static readonly IPNetwork[] Ranges = [IPNetwork.Parse("10.244.2.0/24")];

    private PeerSearch _search = null!;
    private Dictionary<string, DevicePeer> _device = null!;
    private WantedPeer _wanted = null!;
    private int _second;

    private DateTimeOffset Now => DateTimeOffset.UnixEpoch.AddSeconds(_second);

    [SetUp]
    public void Reset() => (_search, _device, _second, _wanted) = (
        new(), [], 0, new("key", "two", Ranges, [IPEndPoint.Parse("10.0.0.1:1"), IPEndPoint.Parse("10.0.0.2:1")]));

    [Test]
    public void SilentPeer_IsSoughtAtEachCandidate_WithLongerPauses()
    {
        string[] attempts = Run(seconds: 200);

        Assert.That(attempts[..5], Is.EqualTo(
            ["0 10.0.0.1:1", "2 10.0.0.2:1", "4 10.0.0.1:1", "8 10.0.0.2:1", "12 10.0.0.1:1"]));
        Assert.That(attempts[^2..], Is.EqualTo(["150 10.0.0.2:1", "180 10.0.0.1:1"]));
    }

    [Test]
    public void HeardPeer_KeepsItsEndpoint_AlsoInANewProcess_AndIsSoughtThereFirst()
    {
        Run(seconds: 1);
        Assert.That(Run(seconds: 50, receives: 32), Is.Empty);
        _search = new PeerSearch();
        Assert.That(Run(seconds: 50, receives: 32), Is.Empty);

        Assert.That(Run(seconds: 17), Is.EqualTo([$"115 {Learnt}", "117 10.0.0.1:1"]));
    }

    [Test]
    public void Peer_OfWhichOnlyInitiationsArrive_IsNotHeard()
    {
        Run(seconds: 1);
        Run(seconds: 1, receives: 32);

        Run(seconds: 15, receives: 148);

        Assert.That(_search.SilenceOf("key", Now), Is.Null);
    }

    [Test]
    public void NewKey_IsTriedAtOnce_WhereTheOldOneWasHeard()
    {
        Run(seconds: 1);
        Run(seconds: 1, receives: 32);
        _wanted = _wanted with { Key = "next" };

        Assert.That(Run(seconds: 1), Is.EqualTo([$"2 {Learnt}"]));
        Assert.That(_device.Keys, Is.EqualTo(["next"]));
    }

    [Test]
    public void Candidate_ThatReturns_IsTriedAtOnce()
    {
        WantedPeer whole = _wanted;
        Run(seconds: 1);
        _wanted = whole with { Candidates = [] };
        _search.Step([_wanted], _device, Now);
        _wanted = whole;

        Assert.That(Run(seconds: 1), Is.EqualTo(["1 10.0.0.1:1"]));
    }

    [Test]
    public void Peer_ThatIsOnlyAccepted_IsNotCalled()
    {
        _wanted = _wanted with { Candidates = null };

        Assert.That(Run(seconds: 50), Is.Empty);
        Assert.That(_device["key"], Has.Property("HasKeepalive").False.And.Property("Ranges").EqualTo(Ranges));
    }

    /// <summary>Steps once a second, and returns when and where the peer was sought.</summary>
    /// <param name="receives">The bytes that the device gets from the peer in each second.</param>
    private string[] Run(int seconds, int receives = 0)
    {
        List<string> attempts = [];
        for (int end = _second + seconds; _second < end; _second++)
        {
            if (receives > 0)
            {
                DevicePeer known = _device[_wanted.Key];
                _device[known.Key] = known with
                {
                    Endpoint = IPEndPoint.Parse(Learnt),
                    HasHandshake = true,
                    ReceivedBytes = known.ReceivedBytes + receives,
                };
            }

            foreach (PeerChange change in _search.Step([_wanted], _device, Now))
            {
                _device.Remove(change.Key);
                attempts.AddRange(change.StartsOver ? [$"{_second} {change.Endpoint}"] : []);
                if (change.Peer is { } peer)
                {
                    _device[peer.Key] =
                        new(peer.Key, change.Endpoint, peer.Ranges) { HasKeepalive = peer.Candidates is not null };
                }
            }
        }

        return [.. attempts];
    }
}
