using System.Buffers.Binary;
using Keelson.Base.Codec;
using Keelson.Base.Identity;
using Keelson.Store.Watch;

namespace Keelson.Store.Mvcc;

/// <summary>
/// Keeps fencing tokens from going back. A restored store has the revisions of its backup, and would give out the
/// later ones again. So the restore leaves a mark, and the first lock makes the revision jump past all that were lost.
/// </summary>
internal static class RevisionJump
{
    private const int RevisionField = 1;
    private const int ClockField = 2;

    /// <summary>For a clock that is or was wrong.</summary>
    private const long DistanceMin = 1_000_000_000;

    private static readonly DateTimeOffset Epoch = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>The name of the setting that exists from a restore or a forced start until the jump.</summary>
    public static ReadOnlySpan<byte> Mark => "restored"u8;

    /// <summary>The name of the setting with the clock's value at the latest jump. Backups carry it along.</summary>
    public static ReadOnlySpan<byte> LastClock => "jumped"u8;

    /// <summary>Adds the mark to a request for settings.</summary>
    public static void Announce(ProtoBuffer settings) => SettingsApplier.Write(settings, Mark, [1]);

    /// <summary>Adds <see cref="LastClock"/> to a request for settings.</summary>
    public static void WriteClock(ProtoBuffer settings, long clock)
    {
        var value = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(value, clock);
        SettingsApplier.Write(settings, LastClock, value);
    }

    /// <param name="found">The settings whose names begin with <see cref="LastClock"/>.</param>
    public static long? ReadClock(IReadOnlyList<(byte[] Name, byte[] Value)> found) =>
        found is [var setting] ? BinaryPrimitives.ReadInt64BigEndian(setting.Value) : null;

    /// <summary>
    /// The jump leads to the time in microseconds. No store keeps up half a million revisions a second, so that is also
    /// ahead of every earlier restore of the same backup.
    /// </summary>
    /// <remarks>
    /// A restore's revision bump can put the revision ahead of the clock. The jump is then half the time since the last
    /// one, so that it still grows from one restore of a backup to the next, and the clock still catches up.
    /// </remarks>
    public static ProtoBuffer Encode(Revision current, long? lastClock, DateTimeOffset now)
    {
        long clock = (now - Epoch).Ticks / TimeSpan.TicksPerMicrosecond;
        long elapsed = clock - (lastClock ?? current.Value);
        var request = new ProtoBuffer();
        request.Int64(RevisionField, Math.Max(clock, current.Value + (elapsed > 1 ? elapsed / 2 : DistanceMin)));
        request.Int64(ClockField, Math.Max(clock, lastClock ?? 0));
        return request;
    }

    public static StoreError Apply(ReadOnlySpan<byte> request, WorkingState state, SettingsApplier settings)
    {
        var reader = new ProtoReader(request);
        long revision = reader.Next() && reader.Field == RevisionField ? reader.ReadInt64() : 0;
        long clock = reader.Next() && reader.Field == ClockField ? reader.ReadInt64() : 0;
        if (reader.Malformed || revision is <= 0 or > long.MaxValue / 2)
        {
            return StoreError.Malformed;
        }

        // Of several first locks at once, one jumps.
        if (!SettingsApplier.TryFind(state.Cursor, state.Settings.Root, Mark))
        {
            return StoreError.None;
        }

        // A restore to a revision that was skipped ends there.
        long from = state.Revision.Value;
        state.Skipped = new RevisionGap(from, Math.Max(from, Math.Min(revision, state.LastRevision)));
        state.MoveTo(new Revision(state.Skipped.To));
        var changes = new ProtoBuffer();
        SettingsApplier.Write(changes, Mark, value: null);
        SettingsApplier.Write(changes, RevisionGap.Name, state.Skipped.Encode());
        if (clock > 0)
        {
            WriteClock(changes, clock);
        }

        return settings.Apply(changes.Written);
    }
}
