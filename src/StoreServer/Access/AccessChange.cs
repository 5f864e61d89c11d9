using System.Buffers.Binary;
using Google.Protobuf;
using Keelson.Base.Codec;
using Keelson.Etcd;
using Keelson.Store.Mvcc;

namespace Keelson.StoreServer.Access;

/// <summary>The changes that a call makes to users and roles.</summary>
internal sealed class AccessChange
{
    private static readonly byte[] Set = [1];

    private readonly List<(byte[] Name, byte[]? Value)> _settings = [];

    /// <summary>Whether there is nothing to change.</summary>
    public bool IsEmpty => _settings.Count == 0;

    /// <summary>Whether the name of a user or role is too long.</summary>
    public bool IsTooLarge => _settings.Any(static setting => !AuthRecords.CanWrite(setting.Name, setting.Value));

    /// <summary>Whether the auth revision increases, so that earlier permissions must be checked again.</summary>
    public bool HasNewRevision { get; init; } = true;

    public AccessChange Put(User user) => Add(AuthSettings.Users, user.Name.Span, user.ToByteArray());

    public AccessChange Remove(User user) => Add(AuthSettings.Users, user.Name.Span, null);

    public AccessChange Put(Role role) => Add(AuthSettings.Roles, role.Name.Span, role.ToByteArray());

    public AccessChange Remove(Role role) => Add(AuthSettings.Roles, role.Name.Span, null);

    /// <param name="secret">Random bytes, so that earlier tokens become invalid.</param>
    public AccessChange Enable(byte[] secret) =>
        Add(AuthSettings.Enabled, default, Set).Add(AuthSettings.Secret, default, secret);

    public AccessChange Disable() => Add(AuthSettings.Enabled, default, null).Add(AuthSettings.Secret, default, null);

    public AccessChange PutSecret(byte[] secret) => Add(AuthSettings.Secret, default, secret);

    /// <summary>
    /// The request for the log. It is applied only to the state from which the change was computed.
    /// </summary>
    public byte[] Encode(AccessState state)
    {
        var settings = new ProtoBuffer();
        foreach ((byte[] name, byte[]? value) in _settings)
        {
            AuthRecords.Write(settings, name, value, state.Pieces);
        }

        if (HasNewRevision)
        {
            var revision = new byte[sizeof(long)];
            BinaryPrimitives.WriteInt64BigEndian(revision, state.Revision + 1);
            SettingsApplier.Write(settings, AuthSettings.Revision, revision);
        }

        var request = new ProtoBuffer();
        SettingsApplier.Write(request, AuthSettings.Revision, state.StoredRevision);
        SettingsApplier.Write(request, AuthSettings.Enabled, state.IsEnabled ? Set : null);
        ConditionalRequest.Write(request, RequestKind.Settings, settings.Written);
        byte[] encoded = request.Written.ToArray();
        settings.Release();
        request.Release();
        return encoded;
    }

    private AccessChange Add(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> name, byte[]? value)
    {
        _settings.Add(([.. prefix, .. name], value));
        return this;
    }
}
