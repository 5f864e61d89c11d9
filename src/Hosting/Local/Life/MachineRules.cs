using Keelson.Hosting.Text;

namespace Keelson.Hosting.Local.Life;

/// <summary>What a look into the data directory shows, apart from the record.</summary>
/// <param name="HasStore">Whether a store has files there.</param>
/// <param name="KnowsPeers">Whether it names other members, from which a lost store can be filled again.</param>
internal sealed record MachineSigns(string Directory, bool HasStore, bool KnowsPeers);

/// <summary>
/// Decides what a start or a command does with a machine (decision 55). An operation that was interrupted is finished
/// or undone first. Pure.
/// </summary>
internal static class MachineRules
{
    public static MachineStep Decide(MachineRecord record, MachineSigns signs, MachineCommand command)
    {
        if (command is MachineCommand.Leave leave)
        {
            return DecideLeave(record, signs, leave.Name);
        }

        // What is about to be deleted need not be whole.
        if (command is not MachineCommand.Uninstall { DeletesData: true }
            && (record.Exchange is not null || record.Stage == MachineStage.Leaving))
        {
            return DecideInterrupted(record, signs, command);
        }

        return command switch
        {
            MachineCommand.Inspect when record.Stage == MachineStage.Joining => RefuseUnjoined(signs),
            MachineCommand.Inspect when HasLostOnlyStore(record, signs) => RefuseEmpty(record, signs),
            MachineCommand.Up up => DecideUp(record, signs, up),
            MachineCommand.Join join => DecideJoin(record, signs, join),
            MachineCommand.Force => DecideForce(record, signs),

            // By the second time the machine is a member, without which there may be no majority.
            MachineCommand.Rejoin line when record.UsedTokens?.Contains(line.Token) != true =>
                new(MachineAction.SetAside),
            MachineCommand.Drill when !record.IsDrill && (signs.HasStore || record.Membership is not null) => Refuse(
                $"expected a machine without a cluster for a drill, found one in {signs.Directory}, so nothing was "
                + "changed. Use another machine, or look at the backup with `keelson restore BACKUP --serve`"),
            _ => new(MachineAction.Proceed),
        };
    }

    private static MachineStep DecideInterrupted(MachineRecord record, MachineSigns signs, MachineCommand command)
    {
        bool isLeaving = record.Stage == MachineStage.Leaving;
        if (command is MachineCommand.Inspect)
        {
            string setup = record.Membership is { HasJoined: true } ? "`keelson setup join`" : "`keelson setup`";
            return Refuse(isLeaving
                ? $"the machine in {signs.Directory} has not finished leaving its cluster. If that command no longer "
                    + $"runs, `{Line("leave --force", signs)}` finishes it"
                : $"a restore or a rejoin has not finished exchanging the state in {signs.Directory}. If it no longer "
                    + "runs, repeat its command. Otherwise "
                    + $"{(record.IsSetUp ? setup : "the machine's next start")} puts the former state back");
        }

        MachineStep step = isLeaving
            ? new(MachineAction.FinishLeaving, $"the machine in {signs.Directory} has finished leaving its cluster")
            : new(
                MachineAction.UndoExchange,
                $"a restore or a rejoin was interrupted, so {signs.Directory} has its former state again. Repeat "
                + "that command if you still want it");

        // A service that starts at boot must not go on to found a cluster in a directory that is empty by then.
        return command is MachineCommand.Up && (isLeaving || !record.Exchange!.Former.Contains("pki"))
            ? step with { Message = $"{step.Message}. The next start begins an empty cluster here", ThenEnds = true }
            : step;
    }

    private static MachineStep DecideUp(MachineRecord record, MachineSigns signs, MachineCommand.Up command) =>
        record switch
        {
            { Stage: MachineStage.Joining } => RefuseUnjoined(signs),
            { Membership.HasJoined: true } => Refuse(
                $"{signs.Directory} has joined a cluster, whose flags it needs: `{Line("join", signs)}` starts it, "
                + "and `keelson setup join` does so as a service"),
            { Holds: not null, Membership: not null } => new(MachineAction.WaitForRestore),
            _ when command.HasOwnStore && HasLostOnlyStore(record, signs) => RefuseEmpty(record, signs),
            _ => new(MachineAction.Proceed),
        };

    /// <summary>A directory keeps its cluster and its role until it leaves.</summary>
    private static MachineStep DecideJoin(MachineRecord record, MachineSigns signs, MachineCommand.Join command) =>
        record switch
        {
            { Stage: MachineStage.Restored } => Refuse(
                $"{signs.Directory} has a restored cluster of its own: `keelson setup`, without `join`, starts it"),
            { Stage: MachineStage.Joining } when !command.NamesMaster => RefuseUnjoined(signs),
            _ when record.Membership is { HasJoined: false } || (record.Membership is null && signs.HasStore) => Refuse(
                $"{signs.Directory} has a cluster of its own, which `keelson up` starts: name another --data-dir"),
            { Membership: { } machine } when machine.Role != command.Role => Refuse(
                $"{signs.Directory} belongs to {machine.Role.WithArticle()}: run `keelson leave {machine.Name}` on a "
                + "master first"),
            { Holds: not null, Membership: not null } => new(MachineAction.WaitForRestore),
            _ => new(MachineAction.Proceed),
        };

    private static MachineStep DecideForce(MachineRecord record, MachineSigns signs) => record switch
    {
        { Stage: MachineStage.Joining } => RefuseUnjoined(signs),
        { Holds: [.., var hold] } => Refuse(
            $"this master has stopped for a restore by {hold.Split('#')[0]}: `keelson status` says what to do"),
        _ when !signs.HasStore => Refuse(
            $"expected this cluster's objects in {Path.Combine(signs.Directory, "store")}, found no store, so a forced "
            + "start would serve an empty cluster. Force a master that has its store, or restore a backup"),
        _ => new(MachineAction.Proceed),
    };

    /// <summary>
    /// The store of a cluster of one machine is the only copy, and no command about members deletes it.
    /// </summary>
    private static MachineStep DecideLeave(MachineRecord record, MachineSigns signs, string? name) => record switch
    {
        { Membership: { } machine } when name is not null && name != machine.Name =>
            Refuse($"--force clears this machine, {machine.Name}: leave it out to remove {name}"),
        { Membership: not null } or { Stage: MachineStage.Joining or MachineStage.Leaving } =>
            new(MachineAction.Proceed),
        { HasHadStore: true } when !signs.HasStore => new(MachineAction.Proceed),
        _ => Refuse($"{signs.Directory} does not belong to a machine in a cluster: name it with --data-dir"),
    };

    private static bool HasLostOnlyStore(MachineRecord record, MachineSigns signs) =>
        record is { HasHadStore: true, Membership: not { HasJoined: true } } && !signs.HasStore && !signs.KnowsPeers;

    private static MachineStep RefuseEmpty(MachineRecord record, MachineSigns signs) => Refuse(
        $"expected this cluster's objects in {Path.Combine(signs.Directory, "store")}, found no store, and there is no "
        + "other master to get them from. Mount its disk, or restore a backup with "
        + $"`{(record.IsSetUp ? "keelson setup --restore BACKUP" : Line("restore BACKUP", signs))}`. To begin an empty "
        + $"cluster here instead, run `{Line("leave --force", signs)}` first");

    /// <summary>A directory between two clusters looks like a new one, in which a master would found a third.</summary>
    private static MachineStep RefuseUnjoined(MachineSigns signs) => Refuse(
        $"the machine in {signs.Directory} has begun to join a cluster, and has not finished: repeat that command, or "
        + "run `keelson token create --master` (or the flag of its role) on a master, and its line here. To give that "
        + $"up, run `{Line("leave --force", signs)}`");

    private static MachineStep Refuse(string message) => new(MachineAction.Refuse, message);

    private static string Line(string words, MachineSigns signs) =>
        $"keelson {words} {ShellLine.Of("--data-dir", signs.Directory)}";
}
