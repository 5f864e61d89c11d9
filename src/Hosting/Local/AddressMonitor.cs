using System.Net.NetworkInformation;

namespace Keelson.Hosting.Local;

/// <summary>
/// Restarts the running command when the machine's address, contacts or generation have changed. Listeners,
/// certificates and records all follow from them at a start.
/// </summary>
internal sealed class AddressMonitor : IAsyncDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly string _directory;
    private readonly string _address;
    private readonly Func<string, string> _choose;
    private readonly string[] _contacts;
    private readonly long _generation;
    private readonly ITimer _timer;
    private string _chosen;

    /// <param name="address">The address in use.</param>
    /// <param name="choose">Given the address in use, returns the address that a start would use now.</param>
    private AddressMonitor(string directory, string address, Func<string, string> choose, HostContext context)
    {
        (_directory, _address, _choose, _chosen) = (directory, address, choose, address);
        _contacts = HintFile.Contacts.Read(directory);
        _generation = FollowedGeneration.Read(directory);
        _timer = context.Time.CreateTimer(_ => Check(context), null, Interval, Interval);
    }

    public static AddressMonitor? Start(AddressTracking? tracking, HostContext context) => tracking switch
    {
        null => null,
        (var directory, AddressOrigin.Joined) when MachineFile.Find(directory) is { } machine =>
            new(directory, machine.Address, _ => AddressChoice.Choose(machine, directory), context),
        (var directory, AddressOrigin.DefaultRoute) when MachineFile.Find(directory)?.Address is var recorded => new(
            directory,
            AddressChoice.FindFirst(tracking.Families, recorded),
            current => AddressChoice.Follow(current, tracking.Families, recorded),
            context),
        _ => new(tracking.Directory, "", static same => same, context),
    };

    public ValueTask DisposeAsync() => _timer.DisposeAsync();

    /// <summary>An address counts when it was seen twice, since a change passes through states in between.</summary>
    private void Check(HostContext context)
    {
        try
        {
            (string before, _chosen) = (_chosen, _choose(_address));
            if (_chosen != _address && _chosen == before)
            {
                context.RequestRestart($"this machine's address has changed from {_address} to {_chosen}");
            }
            else if (!HintFile.Contacts.Read(_directory).SequenceEqual(_contacts)
                && File.Exists(HintFile.Contacts.PathIn(_directory)))
            {
                context.RequestRestart("`keelson reconnect` has named a master");
            }
            else if (FollowedGeneration.Read(_directory) != _generation && HintFile.Generation.IsIn(_directory))
            {
                context.RequestRestart("it was told to follow another generation of its cluster");
            }
        }
        catch (Exception exception) when (exception is IOException or NetworkInformationException)
        {
            // An interface or a file went away while it was read.
        }
    }
}
