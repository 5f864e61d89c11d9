using Keelson.Base.Identity;
using Keelson.Simulation.World;

namespace Keelson.Simulation.Network;

/// <summary>
/// Injects random network faults: isolates a member, splits the cluster, cuts links in one direction, lets links flap,
/// delays or resets them. Several faults can overlap.
/// </summary>
internal sealed class NetworkFaults<TMessage>
{
    private readonly SimulatedWorld _world;
    private readonly SimulatedNetwork<TMessage> _network;
    private readonly IReadOnlyList<MemberId> _members;
    private readonly NetworkFaultSettings _settings;
    private readonly SeededRandom _random;
    private bool _isStopped;

    public NetworkFaults(
        SimulatedWorld world,
        SimulatedNetwork<TMessage> network,
        IReadOnlyList<MemberId> members,
        NetworkFaultSettings settings)
    {
        _world = world;
        _network = network;
        _members = members;
        _settings = settings;
        _random = world.RandomOf("weather");
        PlanNext();
    }

    public int Count { get; private set; }

    /// <summary>Ends all faults and repairs the network.</summary>
    public void Stop()
    {
        _isStopped = true;
        _network.Heal();
    }

    private void PlanNext()
    {
        if (_settings.IsDisabled || _members.Count < 2)
        {
            return;
        }

        _world.After(_settings.Interval.Draw(_random), "network fault", () =>
        {
            if (!_isStopped)
            {
                InjectFault();
                PlanNext();
            }
        });
    }

    private void InjectFault()
    {
        Count++;
        long duration = _settings.Duration.Draw(_random);
        MemberId one = AnyMember();
        MemberId other = AnyMember();
        switch (_random.Below(7))
        {
            case 0:
                CutFor(Between([one], both: true), duration);
                break;
            case 1:
                CutFor(Between([one], both: false), duration);
                break;
            case 2:
                CutFor(Between([.. _members.Where(_ => _random.Below(2) == 0)], both: true), duration);
                break;
            case 3:
                CutFor([(one, other)], duration);
                break;
            case 4:
                Flap(one, other, duration, 2 + _random.Below(8));
                break;
            case 5:
                _network.Clog(one, other, duration);
                break;
            default:
                _network.Reset(one, other);
                break;
        }
    }

    private void Flap(MemberId one, MemberId other, long duration, int times)
    {
        for (int time = 0; time < times; time++)
        {
            _world.After(duration * time / times, "flap", () =>
            {
                if (!_isStopped)
                {
                    CutFor([(one, other), (other, one)], duration / (2 * times));
                }
            });
        }
    }

    private void CutFor(List<(MemberId From, MemberId To)> links, long duration)
    {
        links.ForEach(link => _network.Cut(link.From, link.To));
        _world.After(duration, "network fault ends", () =>
        {
            if (!_isStopped)
            {
                links.ForEach(link => _network.Repair(link.From, link.To));
            }
        });
    }

    /// <summary>The links from a part of the cluster to the rest, optionally in both directions.</summary>
    private List<(MemberId From, MemberId To)> Between(IReadOnlyList<MemberId> part, bool both)
    {
        List<MemberId> rest = [.. _members.Except(part)];
        bool outwards = both || _random.Below(2) == 0;
        List<(MemberId From, MemberId To)> links = [];
        foreach (MemberId inside in part)
        {
            foreach (MemberId outside in rest)
            {
                links.Add(outwards ? (inside, outside) : (outside, inside));
                if (both)
                {
                    links.Add((outside, inside));
                }
            }
        }

        return links;
    }

    private MemberId AnyMember() => _members[_random.Below(_members.Count)];
}
