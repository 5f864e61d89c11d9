using Keelson.Base.Codec;
using Keelson.Store.Mvcc;
using Keelson.Store.Requests;

namespace Keelson.Store.Tests.Mvcc;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class AlarmApplierTests : IDisposable
{
    private readonly BareMachine _store = new();

    public void Dispose() => _store.Dispose();

    [Test]
    public void Alarm_OfSeveralMembers_IsRaisedUntilTheLastIsDisarmed()
    {
        Apply(AlarmAction.Activate, 1, AlarmKind.Corrupt);
        Apply(AlarmAction.Activate, 2, AlarmKind.Corrupt);
        Assert.That(_store.State.Alarms, Is.EqualTo(AlarmFlags.Corrupt));
        Assert.That(_store.State.Settings.LiveCount, Is.EqualTo(2), "the root record stores this number");
        Apply(AlarmAction.Deactivate, 1, AlarmKind.Corrupt);
        Assert.That(_store.State.Alarms, Is.EqualTo(AlarmFlags.Corrupt));
        Apply(AlarmAction.Deactivate, 2, AlarmKind.Corrupt);
        Assert.That(_store.State.Alarms, Is.EqualTo(AlarmFlags.None));
    }

    [Test]
    public void Get_ListsTheAlarmsOfOneKindOrOfAll()
    {
        Apply(AlarmAction.Activate, 1, AlarmKind.Corrupt);
        Apply(AlarmAction.Activate, 2, AlarmKind.NoSpace);
        Assert.That(Apply(AlarmAction.Get, 0, AlarmKind.NoSpace), Is.EqualTo("2 NoSpace"));
        Assert.That(Apply(AlarmAction.Get, 0, AlarmKind.None), Is.EqualTo("1 Corrupt, 2 NoSpace"));
    }

    [Test]
    public void Alarm_UnknownAction_ChangesAndReturnsNothing()
    {
        Assert.That(Apply((AlarmAction)3, 1, AlarmKind.NoSpace), Is.Empty);
        Assert.That(_store.State.Alarms, Is.EqualTo(AlarmFlags.None));
    }

    private string Apply(AlarmAction action, ulong member, AlarmKind kind)
    {
        var request = new ProtoBuffer();
        RequestEncoder.Alarm(request, new AlarmRequest(action, member, kind));
        Assert.That(_store.Apply(RequestKind.Alarm, request.Written), Is.EqualTo(StoreError.None));
        return string.Join(
            ", ", ResponseDecoder.Alarms(_store.Response.Written).Select(alarm => $"{alarm.Member} {alarm.Kind}"));
    }
}
