using Keelson.Base;
using Keelson.Client;
using Keelson.Etcd;
using Keelson.Hosting;
using Keelson.Hosting.Flags;
using Keelson.Hosting.Local;
using Keelson.Hosting.Local.Life;
using Keelson.Hosting.Nodes;
using Keelson.Hosting.Stores;
using Keelson.Machines.Membership;
using Keelson.Machines.Status;
using Keelson.Objects;
using Keelson.Objects.CoreV1;
using Keelson.StoreServer.Membership;

namespace Keelson.Machines.Installation;

/// <summary>Takes a machine out of its cluster, whether it runs or is lost.</summary>
internal sealed class MachineRemoval(HostContext context)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan SurveyTimeout = TimeSpan.FromSeconds(10);

    public async Task LeaveAsync(LocalMaster master, string? name, LeaveOptions options)
    {
        name ??= master.Machine.Name;
        bool isOwn = name == master.Machine.Name;
        IReadOnlyList<Member> members = await master.ListMembersAsync();
        // A master that was added and never ran has only its address.
        Member? member = members.FirstOrDefault(
            member => member.Name == name || (member.Name.Length == 0 && new Uri(member.PeerURLs[0]).IdnHost == name));
        bool isOnlyMaster = member is not null && members.All(other => other.ID == member.ID || other.IsArbiter());
        if (member is not null && !isOnlyMaster && await RemoveIfCorruptAsync(master, member))
        {
            return;
        }

        Node? node = await master.Admin.FindAsync<Node>("", name);
        if (isOnlyMaster)
        {
            throw new IOException(
                $"{name} is the only master, and the cluster would end with it: let another one join first");
        }

        if (node is not null && member?.IsArbiter() == true)
        {
            // An arbiter has no node, so these are two machines.
            await context.Output.WriteLineAsync($"an arbiter is named {name} too, and stays unless you repeat this");
            member = null;
        }

        await RequireOthersAsync(master, name, member);
        var revocation = new MachineRevocation(master, name, context.Output);
        bool isNode = node is not null || await revocation.IsKnownAsync()
            || (options.IsForgotten && revocation.IsNodeName);
        string[] lenient = isNode ? await RemoveNodeAsync(master.Admin, name, node, revocation, options) : [];
        bool wasInStore = await RemoveFromStoreAsync(master, name, member);
        if (!wasInStore && !isNode && !isOwn)
        {
            throw new IOException(
                $"there is no node, master or arbiter named {name}: `keelson status` shows the existing ones. To "
                + "revoke the certificates of a node that the cluster has forgotten, add --forgotten");
        }

        await context.Output.WriteLineAsync($"{name} has left the cluster");
        if (isOwn && member is not null)
        {
            await WaitForEndAsync(master.Directory);
            await ClearAsync(master.Directory, name: null);
        }
        else if (isOwn || wasInStore)
        {
            await context.Output.WriteLineAsync(DescribeKeys(master, member));
        }

        if (lenient.Length > 0)
        {
            throw new IOException(
                $"the certificates of {name} still work at {string.Join(", ", lenient)}, where an earlier release "
                + $"runs: finish the upgrade, and then run `keelson leave {name} --forgotten`");
        }
    }

    public async Task ClearAsync(string directory, string? name)
    {
        var life = MachineLife.In(directory);
        life.Settle(new MachineCommand.Leave(name));
        using IDisposable held = life.Hold();
        BackupFolder? backups = BackupResult.Find(directory)?.Folder;
        string? place = backups?.FindTimes("").Any() == true
            ? backups.Folder
            : HintFile.ContinuousBackup.Read(directory).FirstOrDefault();
        life.Clear();
        await context.Output.WriteLineAsync($"{directory} is cleared, except for pod files, and can join again");
        if (place is not null)
        {
            await context.Output.WriteLineAsync(
                $"The backups in {place} stay, and have the cluster's keys: delete those you do not need.");
        }
    }

    /// <summary>What a former master or arbiter can still do, and how to end that.</summary>
    private static string DescribeKeys(LocalMaster master, Member? member)
    {
        const string RotateCAs = "`keelson rotate cas --restart-pods`";
        const string IfLost = "If it was lost or stolen, run";
        return member?.IsArbiter() == true
            ? "It still has the cluster's data: once it is stopped, `keelson leave --force` there removes that. "
                + $"{IfLost} {RotateCAs}, because its certificate can add a member to the store."
            : (master.HasMember
                ? "It still has the cluster's keys: once it is stopped, `keelson leave --force` there removes them. "
                : "An external store cannot shut it out, so it serves whenever it runs: stop it, and "
                    + "`keelson leave --force` there removes the cluster's keys. ")
                + $"{IfLost} {RotateCAs} and `keelson rotate secrets-key`, and change your Secrets: until then "
                + "its keys control the cluster.";
    }

    /// <param name="node">Null if it was deleted before.</param>
    /// <inheritdoc cref="MachineRevocation.RunAsync" path="/returns"/>
    private async Task<string[]> RemoveNodeAsync(
        ApiClient admin, string name, Node? node, MachineRevocation revocation, LeaveOptions options)
    {
        var drain = new NodeDrain(admin, name, context.Output, context.Time);
        var deleted = new Node { Metadata = { Name = name, Labels = new() { [WellKnown.HostnameLabel] = name } } };
        await VolumeCheck.RunAsync(admin, node ?? deleted, options.AbandonsVolumes, context.Output);
        if (node is not null && !options.IsImmediate)
        {
            await drain.RunAsync(node, options.Timeout);
        }

        string[] lenient = await revocation.RunAsync();
        // Until now, the node could register again.
        await drain.DeleteAsync(dropsFinalizers: options.IsImmediate);
        await revocation.DeletePodsAsync();
        return lenient;
    }

    /// <returns>Whether the store knew the machine as a master or an arbiter.</returns>
    private async Task<bool> RemoveFromStoreAsync(LocalMaster master, string name, Member? member)
    {
        if (member is null)
        {
            return !master.HasMember && await MasterRecord.DeleteAsync(master.Directory, master.Machine.Cluster, name);
        }

        using var store = new StoreMembers(master.Directory, context.Time);
        await store.RemoveAsync(member);
        return true;
    }

    /// <summary>The store would refuse only after the drain, and it takes a stalled member for a vote.</summary>
    private async Task RequireOthersAsync(LocalMaster master, string name, Member? member)
    {
        if (master.HasMember && member is not { IsLearner: false })
        {
            return;
        }

        MachineFile machine = master.Machine;
        StoreFacts store =
            await new StoreSurvey(master.Directory, machine, machine.Cluster, SurveyTimeout, context.Time).RunAsync();
        if (member is null)
        {
            if (store.Masters?.ContainsKey(name) == true && !StopRule.JudgeMaster(store, name).KeepsMajority)
            {
                throw new IOException($"{name} is the only master that runs: start another one first, or let one join");
            }

            return;
        }

        StopVerdict verdict =
            StopRule.Judge(store, store.Members.FirstOrDefault(each => each.Id == member.ID), leaves: true);
        if (verdict.Awaited.Count > 0)
        {
            throw new IOException(
                $"without {member.Name}, the store would lack a majority: start {verdict.DescribeAwaited()}, or let "
                + "that leave first. Nothing was changed");
        }
    }

    /// <summary>The CORRUPT alarm blocks the API until its member is gone, so the node cannot be drained.</summary>
    private async Task<bool> RemoveIfCorruptAsync(LocalMaster master, Member member)
    {
        using StoreConnection contact = StoreConnection.Open(master.Directory, ClusterSettings.Default, StopTimeout)[0];
        if ((await contact.ReadStatusAsync()).Value?.Errors.Contains($"memberID:{member.ID} alarm:CORRUPT ") != true)
        {
            return false;
        }

        using var store = new StoreMembers(master.Directory, context.Time);
        await store.RemoveAsync(member);
        await context.Output.WriteLineAsync(
            $"{member.Name} has left the store, which ends the alarm. Its pods keep running: run "
            + "`keelson leave --force` there, and join it again.");
        return true;
    }

    private async Task WaitForEndAsync(string directory)
    {
        for (TimeSpan waited = default; waited < StopTimeout; waited += RetryDelays.UntilReady)
        {
            await using FileStream? held = MachineDirectory.TryHold(directory);
            if (held is not null)
            {
                return;
            }

            await Task.Delay(RetryDelays.UntilReady, context.Time);
        }
    }
}

/// <param name="Timeout">How long the drain may take.</param>
/// <param name="AbandonsVolumes">Whether the user has accepted that claims lose their volumes.</param>
/// <param name="IsImmediate">The node is shut out without a drain, for which it would have to cooperate.</param>
/// <param name="IsForgotten">A name that the cluster does not know is revoked too, and not taken for a typo.</param>
internal sealed record LeaveOptions(TimeSpan Timeout, bool AbandonsVolumes, bool IsImmediate, bool IsForgotten);
