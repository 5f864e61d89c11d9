using Keelson.Base.Codec;
using Keelson.Store.Mvcc;
using Keelson.StoreServer.Serving;

namespace Keelson.EtcdServer.KeysV2;

/// <summary>
/// The basis on which a request was authorized. A write fails if that has changed when it is applied.
/// </summary>
/// <param name="Changed">When the users last changed, as <see cref="StoreState.AuthIndex"/> says it.</param>
/// <param name="Conditions">Settings that must still be the same, written as conditions.</param>
internal sealed record V2Permission(long Changed, ReadOnlyMemory<byte> Conditions)
{
    /// <summary>Authentication is disabled: everybody may do everything.</summary>
    public static readonly V2Permission Unrestricted = new(0, AuthDisabledCondition());

    /// <summary>Whether the authorization still holds.</summary>
    public bool IsValid(ServedStore store) =>
        this == Unrestricted ? !store.Access.IsEnabled : Changed == store.Access.Changed;

    private static byte[] AuthDisabledCondition()
    {
        var conditions = new ProtoBuffer();
        SettingsApplier.Write(conditions, AuthSettings.Enabled, null);
        byte[] bytes = conditions.Written.ToArray();
        conditions.Release();
        return bytes;
    }
}
