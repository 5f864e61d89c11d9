using System.Text;
using Keelson.Base.Codec;
using Keelson.Base.Memory;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;
using Keelson.Store.Watch;

namespace Keelson.Store.Tests.Mvcc;

[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SettingsApplierTests : IDisposable
{
    private readonly BareMachine _store = new();

    /// <summary>A setting whose name claims five bytes and has one.</summary>
    private static ReadOnlySpan<byte> CutOff => [0x0A, 3, 0x0A, 5, (byte)'a'];

    public void Dispose() => _store.Dispose();

    [TestCase(TreeEntry.PayloadBytesMax, true)]
    [TestCase(TreeEntry.PayloadBytesMax + 1, false)]
    public void Setting_IsStoredOnlyIfItsValueFitsTheTree(int bytes, bool fits)
    {
        Assert.That(
            _store.Apply(RequestKind.Settings, Encode(new byte[bytes], "a")),
            Is.EqualTo(fits ? StoreError.None : StoreError.Malformed));
        Assert.That(_store.State.Settings.LiveCount, Is.EqualTo(fits ? 1 : 0));
    }

    [Test]
    public void Setting_CutOff_IsMalformedAsAChangeAndAsACondition()
    {
        Assert.That(_store.Apply(RequestKind.Settings, CutOff), Is.EqualTo(StoreError.Malformed));
        byte[] conditional = [.. CutOff, .. ConditionalRequest.Of(RequestKind.Settings, Encode([1], "b"))];
        Assert.That(_store.Apply(RequestKind.Conditional, conditional), Is.EqualTo(StoreError.Malformed));
        Assert.That(_store.State.Settings.EntryCount, Is.Zero);
    }

    [Test]
    public void Setting_WithAnUnknownField_IsStored()
    {
        var request = new ProtoBuffer();
        int setting = request.BeginMessage(1);
        request.UInt64(9, 1);
        request.Bytes(1, AuthSettings.Enabled);
        request.Bytes(2, [1]);
        request.EndMessage(setting);
        Assert.That(_store.Apply(RequestKind.Settings, request.Written), Is.EqualTo(StoreError.None));
        Assert.That(_store.State.IsProtected, Is.True);
    }

    /// <summary>Otherwise a log of nothing but settings would never lead to a checkpoint.</summary>
    [Test]
    public void Settings_CountAsRecordedBytes()
    {
        byte[] request = Encode([1], "a");
        _store.Apply(RequestKind.Settings, request);
        Assert.That(_store.Machine.RecordedBytes, Is.EqualTo(request.Length));
    }

    /// <summary>Permissions that were checked before this index are checked again.</summary>
    [TestCase("member/1", "member/2", 0)]
    [TestCase("auth/user/a", "member/1", 1)]
    [TestCase("auth/user/a", "auth/revision", 1)]
    public void Settings_AnyOfThemAboutAuthentication_MoveTheAuthIndex(string first, string second, long index)
    {
        _store.Apply(RequestKind.Settings, Encode([1], first, second));
        _store.Apply(RequestKind.Settings, Encode([1], "other"));
        Assert.That(_store.State.AuthIndex.Value, Is.EqualTo(index));
    }

    /// <summary>A root does not store the gap, which a watch needs to notice that its start was lost.</summary>
    [Test]
    public void ReadSettings_RevisionHasJumped_FindsTheGap()
    {
        var gap = new RevisionGap(5, 1000);
        var request = new ProtoBuffer();
        SettingsApplier.Write(request, RevisionGap.Name, gap.Encode());
        _store.Apply(RequestKind.Settings, request.Written);
        using EpochPin pin = _store.Pages.Epochs.Enter();
        Assert.That(_store.Machine.ReadSettings(_store.State).Skipped, Is.EqualTo(gap));
    }

    private static byte[] Encode(byte[] value, params string[] names)
    {
        var request = new ProtoBuffer();
        foreach (string name in names)
        {
            SettingsApplier.Write(request, Encoding.UTF8.GetBytes(name), value);
        }

        return request.Written.ToArray();
    }
}
