using Keelson.Dashboard.Rows;

namespace Keelson.Dashboard.Verdicts;

/// <summary>Completes the verdicts of pods and workloads by what the clock and other objects say.</summary>
internal static class WorkloadVerdicts
{
    /// <summary>A workload that lacks pods and makes no progress for this long has a problem.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    /// <summary>Events have their times in whole seconds, and may arrive before the status that they explain.</summary>
    private static readonly TimeSpan EventLead = TimeSpan.FromSeconds(3);

    extension(KnownObjects known)
    {
        public Verdict JudgePod(ObjectRow row)
        {
            Verdict state = row.State;
            if (state.Health != Health.Idle && known.IsOnDeadNode(row))
            {
                return new(Health.Bad, "NodeLost", $"Its node {row.Pod?.Node} is not ready.", state.Since);
            }

            if (row.IsIntended && state.Health is Health.Bad or Health.Busy)
            {
                return state with { Health = Health.Idle };
            }

            return state.OverdueAt < known.Now
                ? state with { Health = Health.Bad, Why = known.LastWarningOf(row) ?? state.Why }
                : state;
        }

        /// <summary>The oldest, which is nearest to the cause.</summary>
        public ObjectRow? FindFailingPod(ObjectRow row) => (row.Pod is null ? known.PodsOf(row) : [row])
            .Where(pod => known.JudgePod(pod).Health == Health.Bad)
            .OrderBy(static pod => pod.Created).ThenBy(static pod => pod.Name, StringComparer.Ordinal).FirstOrDefault();

        /// <summary>The pod whose log says why it fails. A Job's have ended, and the last has the last word.</summary>
        public ObjectRow? FindCrashedPod(ObjectRow row)
        {
            ObjectRow? pod = known.FindFailingPod(row)
                ?? (row.State.Health == Health.Bad ? known.PodsOf(row).MaxBy(static each => each.Created) : null);
            return pod is { Pod.HasCrashed: true } && !known.IsOnDeadNode(pod) ? pod : null;
        }

        public Verdict JudgeWorkload(ObjectRow row)
        {
            Verdict own = known.JudgeWithoutPods(row);
            if (row.Kind == "CronJob" && own.Health == Health.Good
                && known.OwnedBy(row, "Job").MaxBy(static job => job.Created) is { } last
                && known.JudgeWorkload(last) is { Health: Health.Bad or Health.Busy } ofJob)
            {
                return ofJob;
            }

            return known.FindFailingPod(row) is { } pod ? known.JudgePod(pod) : own;
        }

        /// <summary>What is wrong with a workload that no failing pod explains.</summary>
        public Verdict JudgeWithoutPods(ObjectRow row)
        {
            if (row.State.Health is Health.Bad or Health.Idle)
            {
                return row.State;
            }

            if (FindRefusal(known, row) is { } refusal)
            {
                return refusal.State with { Since = refusal.Created };
            }

            Health[] pods = [.. known.PodsOf(row).Select(pod => known.JudgePod(pod).Health)];
            if (row.Shortfall is null)
            {
                // Its status says only what its controller last saw.
                bool isOutdated = row.State.Health == Health.Good && known.Facts.CanSee("Pod")
                    && pods.Count(static health => health == Health.Good) < row.Replicas?.Desired;
                return isOutdated ? new(Health.Busy, "Waiting for pods") : row.State;
            }

            // A pod that is starting has a deadline of its own.
            bool isStuck = known.Now - row.StillSince > Patience + row.Pause && !pods.Contains(Health.Busy);
            string why = $"{row.Shortfall} {known.LastWarningOf(row)}".TrimEnd();
            return isStuck ? new(Health.Bad, "Missing pods", why, row.StillSince) : row.State;
        }
    }

    /// <summary>A warning stays for an hour, so only one since the workload's last progress counts.</summary>
    private static ObjectRow? FindRefusal(KnownObjects known, ObjectRow row)
    {
        bool isCronJob = row.Kind == "CronJob";
        DateTimeOffset? progress = isCronJob ? row.LastRun : row.WasSeenChanging ? row.StillSince - EventLead : null;
        // A DaemonSet whose first pod is refused may have no counts at all.
        bool lacksPods = row.Shortfall is not null && !(row.Replicas is { Total: > 0 } has && has.Total >= has.Desired);
        return !isCronJob && !lacksPods ? null : known.WarningsOf(row).FirstOrDefault(warning =>
            warning.State.Status == "FailedCreate" && !(warning.State.Since < progress)
            && !(isCronJob && known.OwnedBy(row, "Job").Any(job => job.Created >= warning.State.Since)));
    }
}
