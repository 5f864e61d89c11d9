using System.CommandLine;
using Keelson.Base;
using Keelson.Cli.ControlPlane;
using Keelson.Cli.Machines;
using Keelson.Cli.Tools;
using Keelson.Etcd;
using Keelson.Objects.CoreV1;

namespace Keelson.Cli.Commands;

/// <summary><c>keelson leave</c>: takes a machine out of its cluster, whether it runs or is lost.</summary>
internal static class LeaveCommand
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);

    public static Command Create()
    {
        var name = new Argument<string?>("name")
        {
            Description = "The node or master; otherwise this machine.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        Option<string> directory = MachineTool.DataDirectory();
        Option<string> timeout = RoleOptions.Duration("--timeout", "5m", "How long its pods may take to move.");
        var force = new Option<bool>("--force")
        {
            Description =
                "Only clears the directory of this machine, which must be stopped: keys and the store's data.",
            Arity = ArgumentArity.Zero,
        };
        var command = new Command("leave", "Takes a machine out of the cluster; on a master.")
        {
            name, directory, timeout, force,
        };
        command.SetAction((flags, _) => MachineTool.RunAsync(() =>
        {
            string own = Path.GetFullPath(flags.GetRequiredValue(directory));
            return flags.GetValue(force)
                ? ClearAsync(own, flags.GetValue(name))
                : LeaveAsync(LocalMaster.Open(own), flags.GetValue(name), flags.ReadDuration(timeout));
        }));
        return command;
    }

    private static async Task LeaveAsync(LocalMaster master, string? name, TimeSpan timeout)
    {
        name ??= master.Machine.Name;
        bool isOwn = name == master.Machine.Name;
        IReadOnlyList<Member> members = await master.ListMembersAsync();
        // A master that was added and never ran has only its address.
        Member? member = members.FirstOrDefault(
            one => one.Name == name || (one.Name.Length == 0 && new Uri(one.PeerURLs[0]).IdnHost == name));
        if (member is not null && members.Count > 1 && await RemoveIfCorruptAsync(master, member))
        {
            return;
        }

        Node? node = await master.Admin.FindAsync<Node>("", name);
        if (member is not null && members.Count == 1)
        {
            throw new IOException(
                $"{name} is the only master, and the cluster would end with it: let another one join first");
        }

        if (member is null && node is null && !isOwn)
        {
            throw new IOException(
                $"there is no node or master named {name}: `keelson status` shows those that there are");
        }

        if (node is not null)
        {
            await new Departure(master.Admin, name, Console.Out).RunAsync(node, timeout);
        }

        if (member is not null)
        {
            using var store = new StoreMembers(master.Directory);
            await store.RemoveAsync(member);
        }

        await Console.Out.WriteLineAsync($"{name} has left the cluster");
        if (isOwn && member is not null)
        {
            await WaitForEndAsync(master.Directory);
            await ClearAsync(master.Directory, name: null);
        }
        else if (isOwn || member is not null)
        {
            await Console.Out.WriteLineAsync(
                "It still has the cluster's keys: once it is stopped, `keelson leave --force` there removes them.");
        }
    }

    /// <summary>The CORRUPT alarm blocks the API until its member is gone, so the node cannot be drained.</summary>
    private static async Task<bool> RemoveIfCorruptAsync(LocalMaster master, Member member)
    {
        using StoreContact contact = StoreContact.Open(master.Directory, [], StopTimeout)[0];
        if ((await contact.ReadStatusAsync()).Value?.Errors.Contains($"memberID:{member.ID} alarm:CORRUPT ") != true)
        {
            return false;
        }

        using var store = new StoreMembers(master.Directory);
        await store.RemoveAsync(member);
        await Console.Out.WriteLineAsync(
            $"{member.Name} has left the store, which ends the alarm. Its pods go on: type `keelson leave --force` "
            + "there, and join it again.");
        return true;
    }

    private static async Task WaitForEndAsync(string directory)
    {
        for (TimeSpan waited = default; waited < StopTimeout; waited += RetryDelays.UntilReady)
        {
            await using FileStream? held = MachineDirectory.TryHold(directory);
            if (held is not null)
            {
                return;
            }

            await Task.Delay(RetryDelays.UntilReady);
        }
    }

    private static async Task ClearAsync(string directory, string? name)
    {
        MachineFile machine = MachineFile.Find(directory)
            ?? throw new IOException($"{directory} is not that of a machine in a cluster: name it with --data-dir");
        if (name is not null && name != machine.Name)
        {
            throw new IOException($"--force clears this machine, {machine.Name}: leave it out to remove {name}");
        }

        await using FileStream held = MachineDirectory.Hold(directory);
        MachineDirectory.Forget(directory);
        await Console.Out.WriteLineAsync($"{directory} is cleared, but for the files of pods, and can join again");
    }
}
