using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Base.Memory;
using Keelson.Raft.Membership;
using Keelson.Store.Host.Order;
using Keelson.Store.Mvcc;
using Keelson.Store.Tree;

namespace Keelson.StoreServer.Replication;

/// <summary>
/// Raft's configuration as a setting of the replicated state: 8 bytes of index, then the encoded configuration.
/// </summary>
/// <param name="Since">The entry that set it; 0 for the initial one.</param>
internal readonly record struct ConfigurationSetting(LogIndex Since, Configuration Configuration)
{
    /// <summary>The prefix of this setting's name, which no other setting uses.</summary>
    public const string Prefix = "raft/";

    private static ReadOnlySpan<byte> Name => "raft/configuration"u8;

    /// <summary>Reads the setting from a store's state; <paramref name="bootstrap"/> if the state has none.</summary>
    public static ConfigurationSetting Read(StoreParts parts, Configuration bootstrap)
    {
        using EpochPin pin = parts.Epochs.Enter();
        var cursor = new TreeCursor(parts.Pages);
        return Find(SettingsApplier.Read(cursor, parts.State.Settings, Name))
            ?? new ConfigurationSetting(default, bootstrap);
    }

    /// <summary>The one among a state's settings; null when there is none yet.</summary>
    public static ConfigurationSetting? Find(IReadOnlyList<(byte[] Name, byte[] Value)> settings)
    {
        foreach ((byte[] _, byte[] value) in settings.Where(setting => Name.SequenceEqual(setting.Name)))
        {
            bool valid = ConfigurationCodec.TryDecode(
                value.AsSpan(sizeof(long)), out Configuration configuration, out _);
            Invariant.Require(valid);
            return new ConfigurationSetting(
                new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(value)), configuration);
        }

        return null;
    }

    /// <summary>Adds the setting to a Settings request.</summary>
    public void WriteTo(ProtoBuffer request)
    {
        byte[] configuration = ConfigurationCodec.Encode(Configuration, []);
        var value = new byte[sizeof(long) + configuration.Length];
        BinaryPrimitives.WriteInt64LittleEndian(value, Since.Value);
        configuration.CopyTo(value, sizeof(long));
        SettingsApplier.Write(request, Name, value);
    }
}
