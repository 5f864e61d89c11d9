using Keelson.Scheduler.Cluster;
using Keelson.Scheduler.Configuration;
using Keelson.Scheduler.Decisions;
using Keelson.Scheduler.Devices;
using Keelson.Scheduler.Filters;
using Keelson.Scheduler.Pods;
using Keelson.Scheduler.Queue;
using Keelson.Scheduler.Volumes;

namespace Keelson.Scheduler;

// One attempt to place a pod. It pauses where extenders have a say; nothing changes meanwhile.
internal sealed partial class SchedulerCore
{
    private Placement Placement => field ??= new Placement(_cluster, random);

    /// <summary>Goes on with an attempt once the extenders have responded, before any change is applied.</summary>
    public Decision? Resume(Decision.Consult consult, TimeSpan now) => Decide(
        _queue.Find(consult.Pod.Metadata.Uid)!,
        now,
        () => consult.Asked.Error is { } error ? throw new SchedulingException(error) : consult.Conclude(now));

    private static T? Find<T>(NodeFilter[] filters)
        where T : NodeFilter => filters.Length == 0 ? null : filters.OfType<T>().FirstOrDefault();

    /// <summary>Null if the pod has to wait, and there is nothing to tell.</summary>
    private Decision? Schedule(QueuedPod queued, TimeSpan now)
    {
        (Pod pod, PodNeeds needs) = (queued.Pod, queued.Profile.Needs);
        PodDevices? devices = ReadDevices(pod, needs);
        queued.UsesDevices = devices is not null;
        if (devices?.IsEarly == true)
        {
            _queue.Postpone(queued, now);
            return null;
        }

        if (devices is not null && Tracker.FindExtended(pod) is { Metadata.DeletionTimestamp: null } leftover)
        {
            _queue.Retry(queued, now);
            return new Decision.Deallocate(pod, leftover, "deletion of ResourceClaim completed");
        }

        PodClaims? claims = PodClaims.HasAny(pod) && needs.Rules.Filters(SchedulerPlugins.VolumeBinding)
            ? new PodClaims(pod, Reservations.Assumed, _freeVolumes)
            : null;
        if ((needs.Nodes.Names is { Count: 0 } ? "pod affinity terms conflict" : claims?.Problem ?? devices?.Problem)
            is { } obstacle)
        {
            _queue.AddUnschedulable(queued, now);
            _nominated.Remove(queued.Uid);
            return new Decision.Wait(pod, FitReport.Write(_cluster.Nodes.Count, obstacle));
        }

        NodeFilter[] own = NodeFilters.ForVolumes(pod, claims, _cluster, Reservations.Assumed, needs.Rules);
        if (devices is not null)
        {
            own = [.. own, new DeviceFilter(devices, needs, _cluster.Nodes, (Catalog, Tracker), random)];
        }

        return TryConsult(queued, own) ?? Place(queued, own, own, now);
    }

    /// <summary>Null if no extender chooses among the pod's nodes.</summary>
    private Decision.Consult? TryConsult(QueuedPod queued, NodeFilter[] own)
    {
        if (settings.Extenders.Count == 0
            || !settings.Extenders.Any(
                each => each is not { FilterVerb: "", PrioritizeVerb: "" } && each.Concerns(queued.Pod)))
        {
            return null;
        }

        var asked = new ExtenderExchange
        {
            Nodes = [.. Placement.FindAll(queued.Profile, own).Select(node => _cluster.Nodes.Objects[node]!)],
        };
        return asked.Nodes.Count == 0 ? null : new(queued.Pod, asked, now =>
        {
            var scores = asked.Nodes.Select(static node => node.Metadata.Name)
                .ToDictionary(static node => node, asked.Scores.GetValueOrDefault, StringComparer.Ordinal);
            return Place(queued, own, [.. own, new ExtenderFilter(_cluster.Nodes, scores, asked.Refusals)], now);
        });
    }

    /// <param name="own">The filters that pods of one template do not share.</param>
    /// <param name="extended">The filters with the verdict of the extenders, which preemption cannot ask anew.</param>
    private Decision Place(QueuedPod queued, NodeFilter[] own, NodeFilter[] extended, TimeSpan now)
    {
        int node = Placement.Find(queued.Profile, extended, out NodeFilter[] filters);
        if (node < 0)
        {
            return HandleNoFit(queued, filters, own, now);
        }

        if (_nominated.Remove(queued.Uid, out PodRow? nominated) && filters.Admit(nominated.Node))
        {
            node = nominated.Node;
        }

        string chosen = _cluster.Nodes.Names[node];
        Reservation? volumes = Find<VolumeBindingFilter>(own)?.Reserve(queued.Pod, node);
        if (Find<DeviceFilter>(own)?.Reserve(node) is { } devices)
        {
            Devices.Add(devices);
        }

        _cluster.Put(queued.Pod, queued.Profile, chosen);
        _assumed.Add(queued.Uid);
        if (volumes is null)
        {
            return ClaimOrBind(queued.Pod, chosen);
        }

        Reservations.Add(volumes, now + queued.Profile.Needs.Rules.VolumeTimeout);
        return new Decision.Reserve(volumes);
    }

    private Decision HandleNoFit(QueuedPod queued, NodeFilter[] filters, NodeFilter[] own, TimeSpan now)
    {
        (NodeTable nodes, PodNeeds needs) = (_cluster.Nodes, queued.Profile.Needs);
        var refusals = NodeRefusals.Of(needs, filters, _cluster, _refusals);
        string reason = FitReport.Write(nodes.Count, refusals, filters);
        DeviceFilter? devices = Find<DeviceFilter>(own);
        string prefix = $"{reason} {(devices is null ? FitReport.NoDevices : FitReport.NotDeallocated)}";
        var preemption = new Preemption(_cluster, Budgets, own);
        string? obstacle = !needs.MayPreempt ? "preemptionPolicy=Never."
            : AwaitsVictims(queued, preemption, filters) ? "a terminating pod on the nominated node."
            : null;
        Decision? final = TryDeallocate(queued.Pod, devices, reason);
        final ??= nodes.Count == 0 || !needs.Rules.Preempts ? new Decision.Wait(queued.Pod, reason)
            : obstacle is null ? null
            : new Decision.Wait(queued.Pod, $"{prefix} preemption: not eligible due to {obstacle}")
            {
                Node = _nominated.TryGetValue(queued.Uid, out PodRow? row) ? nodes.Names[row.Node] : "",
            };
        if (final is not null)
        {
            _queue.AddUnschedulable(queued, now);
            return final;
        }

        List<PreemptionPlan> plans = preemption.Find(queued.Profile, filters, refusals, random.Next());
        Decision Conclude(IEnumerable<PreemptionPlan> left, TimeSpan at) =>
            Preempt(queued, left.Order(PreemptionPlan.ByCost).FirstOrDefault(), reason, at)
            ?? (Decision)new Decision.Wait(queued.Pod, $"{prefix} {preemption.Explain()}");
        return TryConsult(queued, plans, Conclude) ?? Conclude(plans, now);
    }

    /// <summary>Null if no extender chooses among the victims.</summary>
    private Decision.Consult? TryConsult(
        QueuedPod queued, List<PreemptionPlan> plans, Func<IEnumerable<PreemptionPlan>, TimeSpan, Decision> conclude)
    {
        NodeTable nodes = _cluster.Nodes;
        if (plans.Count == 0 || !settings.Extenders.Any(
            each => each.PreemptVerb is not "" && each.Concerns(queued.Pod)))
        {
            return null;
        }

        var asked = new ExtenderExchange
        {
            Victims = plans.ToDictionary(
                plan => nodes.Names[plan.Node],
                static plan => (plan.Victims.Select(static victim => victim.Pod).ToArray(), plan.Violations)),
            FindPod = (node, uid) => _cluster.FindPod(uid) is { } row && nodes.Names[row.Node] == node ? row.Pod : null,
        };
        return new(queued.Pod, asked, now => conclude(
            from entry in asked.Victims
            let victims = entry.Value.Pods.Select(pod => _cluster.FindPod(pod.Metadata.Uid)).OfType<PodRow>().ToArray()
            where victims.Length > 0
            select new PreemptionPlan(victims[0].Node, victims) { Violations = entry.Value.Violations },
            now));
    }

    /// <summary>Null without a plan.</summary>
    private Decision.Preempt? Preempt(QueuedPod queued, PreemptionPlan? plan, string reason, TimeSpan now)
    {
        _queue.AddUnschedulable(queued, now);
        if (plan is null)
        {
            _nominated.Remove(queued.Uid);
            return null;
        }

        Nominate(new PodRow(queued.Uid, queued.Profile, plan.Node) { Pod = queued.Pod, IsNominated = true }, now);
        queued.Victims = [.. plan.Victims.Select(static victim => victim.Uid)];
        return new Decision.Preempt(queued.Pod, _cluster.Nodes.Names[plan.Node], plan.Victims, reason);
    }
}
