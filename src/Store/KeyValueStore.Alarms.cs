using Keelson.Base.Codec;
using Keelson.Store.Host.Proposals;
using Keelson.Store.Host.Threads;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store;

// Alarms. A server that uses this directory raises them, and they last until they are disarmed.
public sealed partial class KeyValueStore
{
    /// <summary>
    /// The raised alarms. A store inside a program raises none: it refuses writes while the disk is full, and continues
    /// when there is space.
    /// </summary>
    /// <exception cref="StoreException">Stopped.</exception>
    public IReadOnlyList<StoreAlarm> ListAlarms() => [.. RaisedAlarms().Select(alarm => alarm.Kind).Distinct()];

    /// <summary>
    /// Disarms an alarm, whichever members raised it; false if none did. It does not check whether the cause is gone.
    /// </summary>
    /// <param name="alarm">The alarm.</param>
    /// <param name="cancellationToken">Cancels the wait; the alarm may still be disarmed.</param>
    public async ValueTask<bool> DisarmAlarmAsync(StoreAlarm alarm, CancellationToken cancellationToken = default)
    {
        await CallerThread.LeaveAsync();
        bool disarmed = false;
        foreach ((ulong member, _) in RaisedAlarms().Where(raised => raised.Kind == alarm))
        {
            var request = new ProtoBuffer();
            RequestEncoder.Alarm(request, new AlarmRequest(AlarmAction.Deactivate, member, (AlarmKind)alarm));
            await ProposeAsync(RequestKind.Alarm, request, null, new StoreCaller(cancellationToken));
            disarmed = true;
        }

        return disarmed;
    }

    private List<(ulong Member, StoreAlarm Kind)> RaisedAlarms()
    {
        var response = new ProtoBuffer();
        Engine.Readers.Alarms(AlarmKind.None, response);
        List<(ulong, StoreAlarm)> raised = ResponseDecoder.Alarms(response.Written);
        response.Release();
        return raised;
    }
}
