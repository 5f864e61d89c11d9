using Keelson.Base.Codec;
using Keelson.Store.Requests;
using Keelson.Store.Tree;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Replicated settings of the cluster, such as its members and Raft's configuration. Their meaning is defined by the
/// server; here they are opaque bytes.
/// </summary>
internal sealed class SettingsApplier(WorkingState state)
{
    private const int SettingField = 1;
    private const int NameField = 1;
    private const int ValueField = 2;

    /// <summary>Separates settings from alarms, which are in the same tree.</summary>
    internal static ReadOnlySpan<byte> Prefix => "setting/"u8;

    public StoreError Apply(ReadOnlySpan<byte> request)
    {
        state.CountSettings(request.Length);
        foreach (ReadOnlySpan<byte> message in new RepeatedMessages(request, SettingField))
        {
            if (!TryParse(message, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value, out bool hasValue)
                || value.Length > TreeEntry.PayloadBytesMax)
            {
                return StoreError.Malformed;
            }

            byte[] key = [.. Prefix, .. name];
            state.Settings.Remove(key, default);
            if (hasValue)
            {
                state.Settings.Insert(key, default, value, live: true);
            }

            if (name.SequenceEqual(AuthSettings.Enabled))
            {
                state.IsProtected = hasValue;
            }

            RevisionJump.Follow(state, name, value);
            state.HasAuthChanges |= name.StartsWith(AuthSettings.Prefix);
        }

        return StoreError.None;
    }

    /// <summary>
    /// Whether the settings match a request: those that it sets have its values, and those that it removes are absent.
    /// </summary>
    /// <returns>ConditionFailed if one of them is not.</returns>
    public StoreError Compare(ReadOnlySpan<byte> request)
    {
        foreach (ReadOnlySpan<byte> message in new RepeatedMessages(request, SettingField))
        {
            if (!TryParse(message, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value, out bool hasValue))
            {
                return StoreError.Malformed;
            }

            bool exists = TryFind(state.Cursor, state.Settings.Root, name);
            if (exists != hasValue || (exists && !state.Cursor.Payload.SequenceEqual(value)))
            {
                return StoreError.ConditionFailed;
            }
        }

        return StoreError.None;
    }

    /// <summary>Moves the cursor to a setting; false if there is none of this name.</summary>
    public static bool TryFind(TreeCursor cursor, TreeRoot settings, ReadOnlySpan<byte> name)
    {
        byte[] key = [.. Prefix, .. name];
        return cursor.Seek(settings, key, default) && cursor.CompareKey(key) == 0;
    }

    /// <summary>Adds a change to a request; a null value removes the setting.</summary>
    public static void Write(ProtoBuffer request, ReadOnlySpan<byte> name, byte[]? value)
    {
        int mark = request.BeginMessage(SettingField);
        request.Bytes(NameField, name);
        if (value is not null)
        {
            request.Message(ValueField, value);
        }

        request.EndMessage(mark);
    }

    /// <summary>All settings whose names begin with <paramref name="prefix"/>, in order of their names.</summary>
    public static List<(byte[] Name, byte[] Value)> Read(
        TreeCursor cursor, TreeRoot settings, ReadOnlySpan<byte> prefix)
    {
        var found = new List<(byte[] Name, byte[] Value)>();
        byte[] first = [.. Prefix, .. prefix];
        for (bool more = cursor.Seek(settings, first, default);
            more && cursor.Key.StartsWith(first);
            more = cursor.Next())
        {
            byte[] key = cursor.CopyKey();
            found.Add((key[Prefix.Length..], cursor.Payload.ToArray()));
        }

        return found;
    }

    private static bool TryParse(
        ReadOnlySpan<byte> message, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value, out bool hasValue)
    {
        name = default;
        value = default;
        hasValue = false;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case NameField:
                    name = reader.ReadBytes();
                    break;
                case ValueField:
                    value = reader.ReadBytes();
                    hasValue = true;
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return !reader.Malformed;
    }
}
