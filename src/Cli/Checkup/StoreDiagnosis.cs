using Keelson.Cli.Tools;

namespace Keelson.Cli.Checkup;

/// <summary>Diagnoses the store: which members are missing, whether the rest is a majority, and its space.</summary>
internal static class StoreDiagnosis
{
    private const string Topic = "store";
    private const int FullPercent = 80;
    private const string NewMaster = "`keelson token create --master` prints its line";

    public static IEnumerable<Finding> Of(StoreFacts store, MachineFacts facts) =>
        (store.Members.Count == 0 ? [Unknown(facts)] : store.IsExternal ? OfEndpoints(store) : OfMembers(store, facts))
        .Concat(OfSpace(store));

    private static Finding Unknown(MachineFacts facts) => Finding.Fault(
        Topic,
        "does not answer here",
        facts.Process is { IsPaused: false }
            ? $"if it has just started, ask again; otherwise {MachineDiagnosis.ReadLog}"
            : "that is this machine: see above");

    private static IEnumerable<Finding> OfEndpoints(StoreFacts store)
    {
        const string Advice = "this store is not run by the masters: look at its members and their logs";
        int up = store.Members.Count(static one => one.Error is null);
        string text = $"elsewhere; {up} of {Finding.Count(store.Members.Count, "endpoint")} answering";
        yield return up == 0 ? Finding.Fault(Topic, text, Advice)
            : store.Leader is "" ? Finding.Fault(Topic, $"{text}, and no leader: nothing can be written", Advice)
            : Finding.Ok(Topic, $"{text}, {store.Leader} leads");
        foreach (MemberFacts down in store.Members.Where(static one => one.Error is not null))
        {
            yield return Finding.Fault(
                Topic, $"{down.Name} does not answer: {down.Error}", "start it, or correct --store-endpoints");
        }
    }

    private static IEnumerable<Finding> OfMembers(StoreFacts store, MachineFacts facts)
    {
        MemberFacts[] voters = [.. store.Members.Where(static one => !one.IsLearner)];
        int up = voters.Count(static one => one.Error is null);
        int spare = up - ((voters.Length / 2) + 1);
        // A member that has a leader has a quorum, whichever members are reachable from here.
        bool hasMajority = spare >= 0 || store.Leader is { Length: > 0 };
        yield return hasMajority ? OfMajority(store, voters.Length, up) : Finding.Fault(
            Topic,
            $"no majority: {up} of {Finding.Count(voters.Length, "member")} running, {up - spare} needed; "
                + "nothing can be written",
            $"start {Finding.List(voters.Where(static one => one.Error is not null).Select(static one => one.Name))}"
                + ". Only if they are lost for ever: start one that is left, once, with --force-new-cluster");
        foreach (MemberFacts member in store.Members)
        {
            if (member.Error is not null)
            {
                yield return Finding.Fault(
                    Topic,
                    $"{member.Name} does not answer: {member.Error}",
                    member.Name == facts.Machine?.Name ? "that is this machine: see above"
                    : hasMajority ? $"start it; if it is lost, `keelson leave {member.Name}` and join another master"
                    : "start it, or mend the network between the masters");
            }
            else if (member.IsLearner)
            {
                yield return Finding.Warn(
                    Topic, $"{member.Name} is catching up, and does not vote yet", "wait; it is promoted by itself");
            }
        }
    }

    private static Finding OfMajority(StoreFacts store, int voters, int up)
    {
        int spare = up - ((voters / 2) + 1);
        string text = $"{up} of {Finding.Count(voters, "member")} running";
        if (store.Leader is "")
        {
            return Finding.Fault(
                Topic,
                $"{text}, but this one knows no leader",
                "an election takes seconds: ask again. If it stays, the masters cannot reach each other's --peer-port");
        }

        text += store.Leader is null ? "" : $", {store.Leader} leads";
        return voters == 1 ? Finding.Ok(Topic, "1 member; only a backup outlives the loss of this machine")
            : voters == 2 ? Finding.Warn(
                Topic,
                $"{text}; two masters are worse than one, as the loss of either stops the cluster",
                $"join a third: {NewMaster}")
            : spare > 0 ? Finding.Ok(Topic, $"{text}; the majority survives the loss of {spare} more")
            : Finding.Warn(Topic, $"{text}; the next loss stops the cluster", "restart no master until all are back");
    }

    private static IEnumerable<Finding> OfSpace(StoreFacts store)
    {
        const string Space = "store space";
        const string Delete = "delete objects that are not needed";
        string used = $"{HumanBytes.Format(store.UsedBytes)} used"
            + (store.QuotaBytes > 0 ? $" of {HumanBytes.Format(store.QuotaBytes)}" : "");
        bool HasAlarm(string kind) => store.Alarms.Any(alarm => alarm.Contains(kind, StringComparison.Ordinal));

        if (HasAlarm("CORRUPT"))
        {
            yield return Finding.Fault(
                Topic,
                "alarm CORRUPT: the data of a member differs from that of the others",
                "`etcdctl alarm list` names it: replace it by a new one, then `etcdctl alarm disarm`");
        }

        if (HasAlarm("NOSPACE"))
        {
            yield return Finding.Fault(
                Space,
                $"alarm NOSPACE: writes are refused; {used}",
                $"free the disks of the members, or {Delete}; then `etcdctl alarm disarm`");
        }
        else if (store.UsedBytes > 0)
        {
            yield return store.QuotaBytes > 0 && store.UsedBytes >= store.QuotaBytes / 100 * FullPercent
                ? Finding.Warn(Space, used, $"{Delete}: at the quota writes are refused")
                : Finding.Ok(Space, used);
        }
    }
}
