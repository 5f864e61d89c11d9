using Keelson.Network.Balancers;

namespace Keelson.Network.Tests.Balancers;

/// <summary>Goal: in virtual time, an address soon has exactly one node, and clients are sent to that one.</summary>
public sealed class AddressClaimTests
{
    [Test]
    public void LostHolders_AreReplaced_WithTrafficThatDoesNotGrow([Values(4, 5000)] int nodes, [Values(1, 3)] int lost)
    {
        var link = new ModelLink(nodes);
        link.Cut.UnionWith(Enumerable.Range(0, lost));

        link.Run(5);

        Assert.That(link.Holders, Is.EqualTo([lost]));
        Assert.That(link.Frames, Is.LessThan(25));
    }

    [Test]
    public void CordonedHolder_HandsOver_EvenIfTheOthersHaveNoNews()
    {
        var link = new ModelLink(3);

        link.Set(0, new Candidacy(2, NodeFitness.Cordoned));
        link.Run(1);

        Assert.That(link.Holders, Is.EqualTo([1]));
    }

    [Test]
    public void HolderWithAStaleRank_YieldsToTheNewFirst()
    {
        var link = new ModelLink(3);

        link.Set(1, new Candidacy(0, NodeFitness.Ready));
        link.Run(60);

        Assert.That(link.Holders, Is.EqualTo([1]));
    }

    [Test]
    public void NodesThatBecomeFirstInQuickSuccession_LeaveTheAddressWithTheLast([Values(1, 2)] int last)
    {
        var link = new ModelLink(3);
        int earlier = 3 - last;

        link.Set(earlier, new Candidacy(0, NodeFitness.Ready));
        link.Set(last, new Candidacy(0, NodeFitness.Ready));
        link.Set(earlier, new Candidacy(1, NodeFitness.Ready));
        link.Run(6);

        Assert.That(link.Holders, Is.EqualTo([last]));
    }

    [Test]
    public void AnyPartitionsAndRanks_EndWithOneHolder([Range(1, 20)] int seed)
    {
        var random = new Random(seed);
        var link = new ModelLink(4);
        for (int step = 0; step < 50; step++)
        {
            link.Cut.UnionWith([random.Next(4), random.Next(4)]);
            link.Set(random.Next(4), new Candidacy(random.Next(4), (NodeFitness)random.Next(3)));
            link.Run(random.NextDouble() * 10);
            link.Cut.Clear();
            link.Run(6);

            Assert.That(link.Holders, Is.EqualTo([link.Announced]));
        }
    }

    [Test]
    public void Holder_AnnouncesAgain_WhenARivalThatNeverYieldedIsGone()
    {
        var claim = new AddressClaim();
        claim.Set(new Candidacy(0, NodeFitness.Ready), DateTimeOffset.UnixEpoch);
        List<ClaimMessage> sent = [];
        for (int second = 1; second <= 25; second++)
        {
            DateTimeOffset now = DateTimeOffset.UnixEpoch.AddSeconds(second);
            sent.Add(claim.Tick(now));
            claim.Receive(second <= 20 ? ClaimMessage.Heartbeat : ClaimMessage.None, winsTie: false, now);
        }

        Assert.That(sent[10..20], Is.All.EqualTo(ClaimMessage.Heartbeat));
        Assert.That(sent[20..], Does.Contain(ClaimMessage.Announce));
    }

    private sealed class ModelLink
    {
        private readonly List<AddressClaim> _claims = [];
        private DateTimeOffset _now = DateTimeOffset.UnixEpoch;

        public ModelLink(int nodes)
        {
            for (int node = 0; node < nodes; node++)
            {
                _claims.Add(new AddressClaim());
                Set(node, new Candidacy(node, NodeFitness.Ready));
            }

            Run(5);
        }

        /// <summary>The nodes that neither hear nor are heard.</summary>
        public HashSet<int> Cut { get; } = [];

        public int Frames { get; private set; }

        /// <summary>The node in the caches of clients.</summary>
        public int Announced { get; private set; }

        public IEnumerable<int> Holders => Connected.Where(node => _claims[node].IsHeld);

        private IEnumerable<int> Connected => Enumerable.Range(0, _claims.Count).Except(Cut);

        public void Set(int node, Candidacy candidacy) => Send(node, _claims[node].Set(candidacy, _now));

        public void Run(double seconds)
        {
            for (DateTimeOffset end = _now.AddSeconds(seconds); _now < end; _now = _now.AddMilliseconds(50))
            {
                for (int node = 0; node < _claims.Count; node++)
                {
                    Send(node, _claims[node].Tick(_now));
                }
            }
        }

        private void Send(int first, ClaimMessage message)
        {
            Queue<(int Sender, ClaimMessage Message)> frames = new([(first, message)]);
            while (frames.TryDequeue(out (int Sender, ClaimMessage Message) frame))
            {
                if (frame.Message == ClaimMessage.None || Cut.Contains(frame.Sender))
                {
                    continue;
                }

                Frames++;
                if (frame.Message == ClaimMessage.Announce)
                {
                    Announced = frame.Sender;
                }

                foreach (int node in Connected.Except([frame.Sender]))
                {
                    frames.Enqueue((node, _claims[node].Receive(frame.Message, node > frame.Sender, _now)));
                }
            }
        }
    }
}
