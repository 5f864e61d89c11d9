using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Tasks;
using Keelson.Etcd;
using Keelson.Store;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;
using Keelson.StoreServer.Membership;
using Microsoft.Extensions.Logging;
using AlarmRequest = Keelson.Store.Requests.AlarmRequest;

namespace Keelson.StoreServer.Serving;

/// <summary>Does for a member what etcd leaves to its operator. A step that fails is repeated next time.</summary>
internal sealed class MemberAutoMaintenance(ServedStore store, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    public ManagedSpace Space { get; } = new(store, time, logger);

    private MemberRoster Roster => store.Cluster.Roster;

    private MemberId Self => store.Identity.Member;

    public async Task RunAsync(CancellationToken stopping)
    {
        using var timer = new PeriodicTimer(Interval, time.WithAlignedTicks());
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await StepAsync();
        }
    }

    public async Task StepAsync()
    {
        try
        {
            await DisarmAlarmsAsync();
            await AdvertiseUrlsAsync();
            await Space.StepAsync();
        }
        catch (StoreException)
        {
            // The engine is stopping, or a snapshot replaces it.
        }
    }

    /// <summary>
    /// A stored NOSPACE alarm comes from an earlier version, and <see cref="ManagedSpace"/> takes its place. A CORRUPT
    /// alarm ends with the member whose data it is about.
    /// </summary>
    private async Task DisarmAlarmsAsync()
    {
        foreach (AlarmMember alarm in store.ReadStoredAlarms()
            .Where(member => member.Alarm == AlarmType.Nospace || Roster.IsGone(new MemberId(member.MemberID))))
        {
            var request = new ProtoBuffer();
            RequestEncoder.Alarm(
                request, new AlarmRequest(AlarmAction.Deactivate, alarm.MemberID, (AlarmKind)alarm.Alarm));
            await store.ProposeOwnAsync(RequestKind.Alarm, request);
        }
    }

    private async Task AdvertiseUrlsAsync()
    {
        string[] urls = [.. store.Options.InitialAdvertisePeerUrls.Select(static url => url.ToString())];
        if (store.Options.ExpectsMembers && Roster.Find(Self) is { } own && !own.PeerURLs.SequenceEqual(urls))
        {
            await store.Cluster.Service.ChangeAsync(
                Peers.PeerRequestKind.MemberUpdate,
                new MemberUpdateRequest { ID = own.ID, PeerURLs = { urls } },
                store.Stopping);
        }
    }
}
