using Keelson.ApiServer.Machines;
using Keelson.Client.Machines;
using Keelson.Objects.CoreV1;
using Keelson.Simulation.World;
using Keelson.Workshop;

namespace Keelson.Simulation.NodeNames;

/// <summary>
/// An operator joins, copies, replaces, deletes and removes nodes, and restores their cluster, while machines reboot
/// and lose their connections (docs/tests.md). This part has the operator and the promises.
/// </summary>
internal sealed partial class NameRun(ulong seed, NameFault fault = NameFault.None)
{
    private const int Steps = 80;

    /// <summary>Enough for a Lease to end, and for a listening after that.</summary>
    private const int QuietTicks = 12;

    private static readonly string[] NodeNames = ["a", "b", "c"];

    private readonly SeededRandom _random = new(seed);
    private readonly TraceHash _trace = new();
    private readonly List<string> _journal = [];
    private readonly List<NameHost> _hosts = [];

    /// <summary>Every certificate that was issued, with the join from which it descends.</summary>
    private readonly List<(NodeCertificate Certificate, int Join)> _issued = [];

    /// <summary>The joins whose machines have lost their names.</summary>
    private readonly HashSet<int> _lost = [];

    /// <summary>The joins that a restore has undone. Their machines may be told that they were removed.</summary>
    private readonly HashSet<int> _forgotten = [];

    /// <summary>The certificates whose issue a restore has undone.</summary>
    private readonly HashSet<NodeCertificate> _unrecorded = [];

    private NameCluster _cluster = new();
    private (NameCluster State, int Step, int Issued)? _backup;
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private int _step;

    public SeedReport Run()
    {
        string? violation = null;
        try
        {
            for (_step = 1; _step <= Steps; _step++)
            {
                _now += TimeSpan.FromSeconds(1);
                Act();
                CheckAll();
            }

            Settle();
        }
        catch (ModelViolationException found)
        {
            violation = found.Message;
        }

        return new SeedReport(seed, $"fault {fault}")
        {
            Violation = violation,
            Journal = string.Join('\n', _journal),
            TraceHash = _trace.Value,
            Events = _journal.Count,
            Boots = _hosts.Count,
        };
    }

    private static void Require(bool holds, string violation) => PartHistory.Require(holds, () => violation);

    private void Note(string text)
    {
        _journal.Add(text);
        _trace.Fold(text);
    }

    private void Act()
    {
        string name = NodeNames[_random.Below(NodeNames.Length)];
        NameHost? host = _hosts.Count == 0 ? null : _hosts[_random.Below(_hosts.Count)];
        Action action = _random.Below(24) switch
        {
            _ when host is null => () => Join(name),
            0 or 1 => () => Join(name),
            2 or 3 => () => Copy(host),
            4 => () => Boot(host),
            5 => () => Stop(host, "loses its power"),
            6 or 7 => () => Reconnect(host),
            8 or 9 => () => Renew(host),
            10 or 11 => () => BootAndRenew(host),
            12 => () => Leave(name),
            13 => () => DeleteNode(name),
            14 => () => _backup = (_cluster, _step, _issued.Count),
            15 => Restore,
            _ => Tick,
        };
        action();
    }

    private void Join(string name)
    {
        Node? node = _cluster.Nodes.GetValueOrDefault(name);
        if (node is not null && NameRules.IsRunning(node, _cluster.Leases.GetValueOrDefault(name), _now))
        {
            return;
        }

        KnownMachine before = _cluster.RecordOf(name);
        // A cluster that a restore has made forget a machine altogether cannot shut that machine out.
        if (node is not null || _cluster.Records.ContainsKey(name))
        {
            Revoke(name);
        }

        var host = new NameHost(_hosts.Count, _step, $"h{_hosts.Count}") { Certificate = Issue(name, _step) };
        KnownMachine joined = NameRules.Join(before, host.Certificate, node is not null, _cluster.Revision);
        _cluster = _cluster.With(
            fault == NameFault.SuccessorSharesName ? joined with { ShutOutAfter = before.ShutOutAfter } : joined);
        _hosts.Add(host);
        Note($"{host} joins");
        Boot(host);
    }

    private void Copy(NameHost original)
    {
        string hardware = _random.Below(2) == 0 ? original.Hardware : $"h{_hosts.Count}";
        var copy = new NameHost(_hosts.Count, original.Join, hardware) { Certificate = original.Certificate };
        _hosts.Add(copy);
        Note($"{copy} is a copy of {original} on {hardware}");
        Boot(copy);
    }

    private void Reconnect(NameHost host)
    {
        (host.IsOnline, host.IsFirst) = (!host.IsOnline, false);
        Note($"{host} goes {(host.IsOnline ? "online" : "offline")}");
    }

    private void Leave(string name)
    {
        Note($"keelson leave {name} --now");
        KnownMachine removed = NameRules.Remove(_cluster.RecordOf(name), _cluster.Revision, _now);
        _cluster = _cluster.With(fault == NameFault.RemovalAdmitsAll ? removed with { ShutOutAfter = null } : removed);
        Revoke(name);
        DeleteNode(name);
    }

    private void DeleteNode(string name)
    {
        if (_cluster.Nodes.GetValueOrDefault(name) is { } node)
        {
            Note($"the Node {name} is deleted");
            _hosts.FindAll(host => host.Name == name).ForEach(static host => host.IsFirst = false);
            KnownMachine deleted = NameRules.Delete(_cluster.RecordOf(name), node);
            _cluster = _cluster.Without(name)
                .With(fault == NameFault.RangeNotHeld ? deleted with { PodRanges = [] } : deleted);
        }
    }

    /// <summary>The operator repeats the removals that the restore names.</summary>
    private void Restore()
    {
        if (_backup is not var (state, step, issued))
        {
            return;
        }

        Note($"the backup of step {step} is restored");
        string[] named =
        [
            .. from record in _cluster.Records.Values
               where record.ShutOutAfter >= state.Revision && fault != NameFault.RestoreSaysNothing
               select record.Name,
        ];
        _cluster = state with { Revision = _cluster.Revision + 1 };
        _forgotten.UnionWith(_hosts.Select(static host => host.Join).Where(join => join > step));
        _unrecorded.UnionWith(_issued.Skip(issued).Select(static each => each.Certificate));
        // The pods of the restored state replace those that ran.
        _hosts.ForEach(static host => (host.IsFirst, host.PodRange) = (false, ""));
        Array.ForEach(named, Leave);
    }

    private void Revoke(string name) =>
        _lost.UnionWith(from each in _issued where each.Certificate.Node == name select each.Join);

    private NodeCertificate Issue(string name, int join)
    {
        var certificate = new NodeCertificate(name, $"c{_issued.Count}", _now);
        _issued.Add((certificate, join));
        return certificate;
    }

    private void CheckAll()
    {
        foreach ((NodeCertificate certificate, int join) in _issued)
        {
            Require(
                !_lost.Contains(join) || !NameRules.Admits(_cluster.RecordOf(certificate.Node), certificate.Hash),
                $"{certificate.Hash} of {certificate.Node} works although its machine has lost the name");
        }

        foreach (NameHost host in _hosts.Where(host => host.PodRange.Length > 0 && !_lost.Contains(host.Join)))
        {
            Require(
                _cluster.Nodes.All(node => node.Key == host.Name || node.Value.Spec.PodCIDR != host.PodRange),
                $"another node has got the range of {host}");
        }
    }

    /// <summary>Once all are connected, a name that any rightful machine has served is served by exactly one.</summary>
    private void Settle()
    {
        _hosts.ForEach(static host => host.IsOnline = true);
        Tick();
        string[] served = [.. from host in _hosts where Reports(host) select host.Name];
        for (int tick = 0; tick < QuietTicks; tick++)
        {
            Tick();
            CheckAll();
        }

        foreach (string name in NodeNames)
        {
            int count = _hosts.Count(host => host.Name == name && Reports(host));
            Require(count <= 1, $"{count} machines run as {name}");
            Require(count == 1 || !served.Contains(name), $"no machine is left to run as {name}");
        }
    }

    private bool Reports(NameHost host) => host.State == HostState.Running && _cluster.Nodes.ContainsKey(host.Name)
        && NameRules.Admits(_cluster.RecordOf(host.Name), host.Certificate.Hash);
}
